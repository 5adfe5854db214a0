/* SPDX-License-Identifier: Apache-2.0 */
/* Everything goes through the packed bytes. */
#include "nodes/service/service_message.h"

#include <protobuf-c/protobuf-c.h>

#include "nodes/hash.h"

Bytes *
service_message_pack(const void *message)
{
    Bytes *bytes = bytes_new(protobuf_c_message_get_packed_size(message));

    protobuf_c_message_pack(message, bytes->data);
    return bytes;
}

void *
service_message_copy(const void *message)
{
    const ProtobufCMessage *base = message;
    Bytes *bytes = service_message_pack(message);
    void *copy = protobuf_c_message_unpack(base->descriptor, NULL, bytes->size,
                                           bytes->data);

    bytes_unref(bytes);
    return copy;
}

uint64_t
service_message_hash(const void *message)
{
    Bytes *bytes = service_message_pack(message);
    uint64_t hash = hash_bytes(bytes->data, bytes->size, 0);

    bytes_unref(bytes);
    return hash;
}

void
service_message_free(void *message)
{
    protobuf_c_message_free_unpacked(message, NULL);
}
