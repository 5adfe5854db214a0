/* SPDX-License-Identifier: Apache-2.0 */
/* Fields come in the order of their numbers. */
#include "nodes/services/counter/counter_wire.h"

#include "nodes/frame.h"
#include "nodes/packed.h"

bool
counter_wire_decode(Slice bytes, CounterRequest *request)
{
    PackedReader reader = packed_reader(bytes);
    uint64_t verb;

    request->id = packed_next_u64(&reader, 1);
    verb = packed_next_u64(&reader, 2);
    request->verb = (CounterVerb)verb;
    request->session = packed_next_u64(&reader, 3);
    request->lease = packed_next_u64(&reader, 4);
    request->after = packed_next_u64(&reader, 5);
    request->once = packed_next_u64(&reader, 6);
    request->acknowledged = packed_next_u64(&reader, 7);
    return !reader.bad && reader.at == reader.end && verb <= COUNTER_OPEN;
}

size_t
counter_wire_encode(const CounterRequest *request,
                    uint8_t out[COUNTER_WIRE_MAX])
{
    uint8_t *end = out + FRAME_HEADER;

    end = packed_put_u64(end, 1, request->id);
    end = packed_put_u64(end, 2, request->verb);
    end = packed_put_u64(end, 3, request->session);
    end = packed_put_u64(end, 4, request->lease);
    end = packed_put_u64(end, 5, request->after);
    end = packed_put_u64(end, 6, request->once);
    end = packed_put_u64(end, 7, request->acknowledged);
    frame_header(out, (size_t)(end - out) - FRAME_HEADER);
    return (size_t)(end - out);
}
