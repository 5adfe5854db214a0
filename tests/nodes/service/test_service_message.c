/* SPDX-License-Identifier: Apache-2.0 */
/* Compares service_message_pack() and service_message_unpack() with protobuf-c,
 * on random messages and on damaged ones. */
#include <check.h>
#include <stdlib.h>

#include "nodes/dice.h"
#include "nodes/packed.h"
#include "nodes/service/service_message.h"
#include "proto/cluster.pb-c.h"
#include "proto/raft.pb-c.h"
#include "proto/scheduler.pb-c.h"

#define ROUNDS 3000u

static const ProtobufCMessageDescriptor *const types[] = {
    &seedbed__scheduler__request__descriptor,
    &seedbed__scheduler__listing__descriptor,
    &seedbed__scheduler__datagram__descriptor,
    &seedbed__cluster__roster__descriptor,
    &seedbed__raft__message__descriptor,
};

static Stream stream;

/* A few varints are longer than necessary. */
static void
add_varint(GString *out, uint64_t value)
{
    uint8_t bytes[16], *end = packed_put_varint(bytes, value);

    for (unsigned more = stream_below(&stream, 500) == 0 ? 5 : 0; more > 0;
         more--) {
        end[-1] |= 0x80;
        *end++ = 0;
    }
    g_string_append_len(out, (char *)bytes, end - bytes);
}

static GString *draw_message(const ProtobufCMessageDescriptor *type);

static void
add_field(GString *out, const ProtobufCFieldDescriptor *field)
{
    g_autoptr(GString) inner = NULL;
    uint64_t value = stream_u64(&stream);

    value >>= stream_below(&stream, 64);
    if (field->type == PROTOBUF_C_TYPE_FIXED64) {
        add_varint(out, PACKED_TAG(field->id, PACKED_FIXED64));
        g_string_append_len(out, (char *)&value, 8);
        return;
    }
    if (field->type < PROTOBUF_C_TYPE_STRING) {
        add_varint(out, PACKED_TAG(field->id, PACKED_VARINT));
        add_varint(out, value);
        return;
    }
    if (field->type == PROTOBUF_C_TYPE_MESSAGE) {
        inner = draw_message(field->descriptor);
    } else {
        /* The long ones are about as large as the packer's buffer. */
        inner = g_string_set_size(g_string_new(NULL),
                                  value % 199 + (value % 31 == 30 ? 16200 : 0));
        memset(inner->str, (uint8_t)value, inner->len);
    }
    add_varint(out, PACKED_TAG(field->id, PACKED_BYTES));
    add_varint(out, inner->len);
    g_string_append_len(out, inner->str, (gssize)inner->len);
}

static GString *
draw_message(const ProtobufCMessageDescriptor *type)
{
    GString *out = g_string_new(NULL);

    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];

        for (unsigned one_in = 2; stream_below(&stream, one_in) == 0;
             one_in = field->label == PROTOBUF_C_LABEL_REPEATED ? 2 : 200) {
            add_field(out, field);
        }
    }
    return out;
}

static bool
packs_to(const void *message, const Bytes *bytes)
{
    g_autofree uint8_t *data =
        g_malloc(protobuf_c_message_get_packed_size(message) + 1);

    return protobuf_c_message_pack(message, data) == bytes->size &&
           memcmp(data, bytes->data, bytes->size) == 0;
}

START_TEST(results_are_those_of_protobuf_c)
{
    unsigned valid = 0;

    for (unsigned round = 0; round < ROUNDS; round++) {
        g_autoptr(GString) text = draw_message(types[_i]);
        uint8_t *data = (uint8_t *)text->str;
        size_t at = stream_below(&stream, text->len);
        size_t size = round % 5 == 0 ? at : text->len;
        void *ours, *theirs;

        data[at] ^= (uint8_t)(round % 5 == 1 ? 1u << round % 8 : 0);
        ours = service_message_unpack(types[_i], slice_of(data, size));
        theirs = protobuf_c_message_unpack(types[_i], NULL, size, data);
        ck_assert((ours == NULL) == (theirs == NULL));
        if (ours != NULL) {
            Bytes *bytes = service_message_pack(theirs);
            void *copy = service_message_copy(theirs);

            ck_assert(packs_to(theirs, bytes));
            ck_assert(packs_to(ours, bytes));
            service_message_free(ours);
            service_message_free(theirs);
            ck_assert(packs_to(copy, bytes));
            service_message_free(copy);
            bytes_unref(bytes);
            valid++;
        }
    }
    ck_assert(valid > ROUNDS / 2 && valid < ROUNDS);
}
END_TEST

/* The largest roster does not fit into the packer's buffer. */
START_TEST(a_cache_gives_the_same_hash)
{
    Seedbed__Cluster__Roster roster = SEEDBED__CLUSTER__ROSTER__INIT;
    static Seedbed__Cluster__Member members[NODE_SET_MAX];
    Seedbed__Cluster__Member *list[NODE_SET_MAX];
    ServiceMessageCache cache = {0};

    roster.members = list;
    for (NodeId node = 1; node <= NODE_SET_MAX; node++) {
        NodeId changed = 1 + (NodeId)stream_below(&stream, node);
        Seedbed__Cluster__Member *member = &members[node - 1];

        seedbed__cluster__member__init(member);
        member->node = node;
        member->asked = member->joined = member->last_id = UINT64_MAX;
        member->heard = member->incarnation = UINT64_MAX;
        member->status = member->raft = UINT32_MAX;
        list[roster.n_members++] = member;
        roster.term = node;
        members[changed - 1].heard--;
        service_message_forget(&cache, changed);
        ck_assert_uint_eq(service_message_hash_cached(&roster, &cache),
                          service_message_hash(&roster));
    }
    service_message_forget(&cache, 0);
    ck_assert_ptr_null(cache.items[NODE_SET_MAX]);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("service_message");
    TCase *tests = tcase_create("service_message");
    SRunner *runner;
    int failed;

    tcase_set_timeout(tests, 120);
    tcase_add_loop_test(tests, results_are_those_of_protobuf_c, 0,
                        G_N_ELEMENTS(types));
    tcase_add_test(tests, a_cache_gives_the_same_hash);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
