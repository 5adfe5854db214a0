/* SPDX-License-Identifier: Apache-2.0 */
/* Packs and unpacks Command of proto/service.proto. */
#include "nodes/service/service_log.h"

#include "nodes/packed.h"

static uint64_t unpack(Slice data, ServiceCommand *command);

Bytes *
service_log_pack(ServiceNumber number, const ServiceCommand *command)
{
    Bytes *data = bytes_new(
        packed_u64_size(number) + packed_u64_size(command->session) +
        packed_u64_size(command->serial) + packed_u64_size(command->time) +
        packed_bytes_size(command->request.size) +
        packed_u64_size(command->subscribes) + packed_u64_size(command->after) +
        packed_u64_size(command->once) +
        packed_u64_size(command->acknowledged) +
        packed_u64_size(command->lifetime) +
        packed_u64_size(command->sessions_max) +
        packed_u64_size(command->steady));
    uint8_t *out = data->data;

    out = packed_put_u64(out, 1, number);
    out = packed_put_u64(out, 2, command->session);
    out = packed_put_u64(out, 3, command->serial);
    out = packed_put_u64(out, 4, command->time);
    out = packed_put_bytes(out, 5, command->request);
    out = packed_put_u64(out, 6, command->subscribes);
    out = packed_put_u64(out, 7, command->after);
    out = packed_put_u64(out, 8, command->once);
    out = packed_put_u64(out, 9, command->acknowledged);
    out = packed_put_u64(out, 10, command->lifetime);
    out = packed_put_u64(out, 11, command->sessions_max);
    out = packed_put_u64(out, 12, command->steady);
    g_assert(out == data->data + data->size);
    return data;
}

uint64_t
service_log_read(const RaftEntry *entry, ServiceCommand *command)
{
    if (entry->kind == RAFT_COMMAND) {
        *command = (ServiceCommand){.request = entry->data};
        return SERVICE_KV;
    }
    return unpack(entry->data, command);
}

static uint64_t
unpack(Slice data, ServiceCommand *command)
{
    PackedReader reader = packed_reader(data);
    uint64_t number = packed_next_u64(&reader, 1);
    uint32_t tag;

    command->session = packed_next_u64(&reader, 2);
    command->serial = packed_next_u64(&reader, 3);
    command->time = packed_next_u64(&reader, 4);
    command->request = slice_of(NULL, 0);
    if (packed_next_is(&reader, PACKED_TAG(5, PACKED_BYTES))) {
        command->request = packed_get_bytes(&reader);
        command->request.owner = data.owner;
    }
    command->subscribes = packed_next_u64(&reader, 6) != 0;
    command->after = packed_next_u64(&reader, 7);
    command->once = packed_next_u64(&reader, 8) != 0;
    command->acknowledged = packed_next_u64(&reader, 9);
    command->lifetime = packed_next_u64(&reader, 10);
    command->sessions_max = packed_next_u64(&reader, 11);
    command->steady = packed_next_u64(&reader, 12);
    /* Later versions may add fields. */
    while ((tag = packed_get_tag(&reader)) != 0) {
        packed_skip(&reader, tag);
    }
    return reader.bad ? UINT64_MAX : number;
}
