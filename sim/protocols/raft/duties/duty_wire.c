/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/protocols/raft/duties/duty_wire.h"

#include "nodes/hash.h"
#include "proto/kv.pb-c.h"
#include "proto/raft.pb-c.h"
#include "proto/service.pb-c.h"

static uint64_t
hash_of_data(const Seedbed__Raft__Message *m)
{
    RaftMessageKind kind = (RaftMessageKind)m->body_case;
    uint64_t hash = 0;

    if (kind == RAFT_SNAPSHOT_REQUEST) {
        return hash_bytes(m->snapshot_request->data.data,
                          m->snapshot_request->data.len, 0);
    }
    for (size_t i = 0;
         kind == RAFT_APPEND_REQUEST && i < m->append_request->n_entries; i++) {
        const Seedbed__Raft__Entry *entry = m->append_request->entries[i];
        uint64_t words[] = {
            entry->term, entry->kind,
            hash_bytes(entry->data.data, entry->data.len, entry->kind)};

        hash = hash_words(words, 3, hash);
    }
    return hash;
}

/* The first comment of raft_wire.c defines it. */
static uint64_t
checksum(const Seedbed__Raft__Message *m)
{
    const ProtobufCMessage *body =
        &m->vote_request->base; /* any of the union */
    uint64_t words[16] = {m->body_case};
    unsigned count = 1;

    for (unsigned i = 0; i < body->descriptor->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &body->descriptor->fields[i];
        const void *value = (const char *)body + field->offset;

        if (field->type == PROTOBUF_C_TYPE_BOOL) {
            words[count] = *(const protobuf_c_boolean *)value != 0;
            count +=
                strcmp(field->name, "upgraded") != 0 &&
                (strcmp(field->name, "transferred") != 0 || words[count] != 0);
        } else if (field->type == PROTOBUF_C_TYPE_UINT64 ||
                   field->type == PROTOBUF_C_TYPE_FIXED64) {
            words[count] = *(const uint64_t *)value;
            count += strcmp(field->name, "wall") != 0;
        }
    }
    return hash_words(words, count, hash_of_data(m));
}

bool
duty_wire_is_right(Channel channel, Slice bytes)
{
    ProtobufCMessage *message = protobuf_c_message_unpack(
        channel == CHANNEL_RAFT ? &seedbed__raft__message__descriptor
                                : &seedbed__kv__reply__descriptor,
        NULL, bytes.size, bytes.data);
    const Seedbed__Raft__Message *raft = (const void *)message;
    g_autofree uint8_t *again = g_malloc(bytes.size + 1);
    bool right = message != NULL &&
                 protobuf_c_message_get_packed_size(message) == bytes.size &&
                 memcmp(bytes.data, again,
                        protobuf_c_message_pack(message, again)) == 0 &&
                 (channel != CHANNEL_RAFT ||
                  (raft->body_case != 0 && raft->checksum == checksum(raft)));

    protobuf_c_message_free_unpacked(message, NULL);
    return right;
}

bool
duty_wire_administers(DutyRequest *request)
{
    Seedbed__Service__Administer *outer =
        service_members_asked(request->bytes)
            ? seedbed__service__administer__unpack(NULL, request->bytes.size,
                                                   request->bytes.data)
            : NULL;
    const Seedbed__Service__Administer__Body *ask;

    if (outer == NULL) {
        return false;
    }
    ask = outer->administer;
    request->ask = (ServiceAdminister){
        ask->id, (ServiceVerb)ask->verb, ask->add,  ask->remove, ask->learns,
        ask->to, ask->committed,         ask->force};
    request->service.id = ask->id;
    request->administers = true;
    seedbed__service__administer__free_unpacked(outer, NULL);
    return true;
}
