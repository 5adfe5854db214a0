/* SPDX-License-Identifier: Apache-2.0 */
/* Calls every operation of the platform with random requests, which are made
 * from its descriptors. No request may crash a node or break an invariant. A
 * query or a failure changes nothing. A second node, which is restored from
 * snapshots, gives the same answers. */
#include "tests/nodes/platform/replica.h"

#include <check.h>
#include <stdlib.h>

#define CALLS 6000u

static char *
random_text(GRand *dice, const ProtobufCMessageDescriptor *type)
{
    static char *const words[] = {"",  "a", "a", "b", "b", "a.b",    "1",
                                  "1", "2", "3", ">", "*", "\xff\"<"};
    static char *const values[] = {"1", "2", "true", "\"a\"", "{", "", "[1]"};

    return strcmp(type->short_name, "Json") == 0
               ? values[g_rand_int_range(dice, 0, G_N_ELEMENTS(values))]
               : words[g_rand_int_range(dice, 0, G_N_ELEMENTS(words))];
}

static uint64_t
random_number(GRand *dice)
{
    static const uint64_t rare[] = {100,       SIM_S,     60 * SIM_S,
                                    INT32_MAX, INT64_MAX, UINT64_C(1) << 63,
                                    UINT64_MAX};

    return g_rand_int_range(dice, 0, 6) > 0
               ? (uint64_t)g_rand_int_range(dice, 0, 4)
               : rare[g_rand_int_range(dice, 0, G_N_ELEMENTS(rare))];
}

static void *random_message(GRand *dice, const ProtobufCMessageDescriptor *type,
                            Arena *arena);

/* Writes one value of @field, and returns its size. */
static size_t
put_value(GRand *dice, const ProtobufCMessageDescriptor *type,
          const ProtobufCFieldDescriptor *field, void *out, Arena *arena)
{
    switch (field->type) {
    case PROTOBUF_C_TYPE_MESSAGE:
        *(void **)out = random_message(dice, field->descriptor, arena);
        return sizeof(void *);
    case PROTOBUF_C_TYPE_STRING:
        *(char **)out = random_text(dice, type);
        return sizeof(char *);
    case PROTOBUF_C_TYPE_BYTES:
        *(ProtobufCBinaryData *)out = (ProtobufCBinaryData){1, (uint8_t *)"x"};
        return sizeof(ProtobufCBinaryData);
    case PROTOBUF_C_TYPE_DOUBLE:
        *(double *)out = (double)(int64_t)random_number(dice);
        return 8;
    case PROTOBUF_C_TYPE_INT64:
    case PROTOBUF_C_TYPE_SINT64:
    case PROTOBUF_C_TYPE_UINT64:
    case PROTOBUF_C_TYPE_FIXED64:
    case PROTOBUF_C_TYPE_SFIXED64:
        *(uint64_t *)out = random_number(dice);
        return 8;
    default:
        *(uint32_t *)out = (uint32_t)random_number(dice);
        return 4;
    }
}

static void *
random_message(GRand *dice, const ProtobufCMessageDescriptor *type,
               Arena *arena)
{
    void *message = arena_alloc(arena, type->sizeof_message);

    for (unsigned i = 0; i < type->n_fields; i++) {
        const ProtobufCFieldDescriptor *field = &type->fields[i];
        char *out = G_STRUCT_MEMBER_P(message, field->offset);
        size_t count = g_rand_int_range(dice, 0, 3) > 0;

        if (field->label == PROTOBUF_C_LABEL_REPEATED) {
            count *= (size_t)g_rand_int_range(dice, 1, 4);
            G_STRUCT_MEMBER(size_t, message, field->quantifier_offset) = count;
            out = *(char **)(void *)out = arena_alloc(arena, 16 * count + 1);
        } else if ((field->flags & PROTOBUF_C_FIELD_FLAG_ONEOF) != 0 &&
                   count > 0) {
            G_STRUCT_MEMBER(uint32_t, message, field->quantifier_offset) =
                field->id;
        }
        while (count-- > 0) {
            out += put_value(dice, type, field, out, arena);
        }
    }
    return message;
}

static void
copy_state(Replica *from, Replica *to)
{
    const Service *service = &from->host.service;
    g_autoptr(GByteArray) all = g_byte_array_new();
    void *frozen = service->freeze(from->machine);
    uint8_t piece[500];
    size_t size;

    do {
        size = service->frozen_read(frozen, piece, sizeof(piece));
        g_byte_array_append(all, piece, (guint)size);
    } while (size == sizeof(piece));
    service->frozen_free(frozen);
    service->free(to->machine);
    to->machine = service->make_for(&to->host.service);
    ck_assert(service->restore(to->machine, slice_of(all->data, all->len)));
}

static bool
equal(Slice left, Slice right)
{
    return left.size == right.size &&
           (left.size == 0 || memcmp(left.data, right.data, left.size) == 0);
}

START_TEST(random_calls)
{
    g_autoptr(GRand) dice = g_rand_new_with_seed((guint32)_i);
    const char *config = "cluster_events_kept = 8 KiB\nevents_memory = 20 KiB";
    Replica *one = replica_new(platform_services, config);
    Replica *two = replica_new(platform_services, config);
    uint64_t (*digest)(void *) = one->host.service.digest;
    unsigned succeeded = 0;

    for (unsigned i = 0; i < CALLS; i++) {
        const CatalogOperation *operation =
            &one->catalog->operations[g_rand_int_range(
                dice, 0, (int)one->catalog->operation_count)];
        Envelope call = {.operation = slice_text(operation->name)};
        Outcome first, second;
        uint64_t before;

        arena_reset(&one->arena);
        arena_reset(&two->arena);
        one->now = two->now += (SimTime)g_rand_int_range(dice, 0, 200) * SIM_MS;
        one->tenant = two->tenant = i % 5 == 0 ? "a" : "";
        replica_apply(one, (Envelope){.verb = ENVELOPE_EXPIRE});
        replica_apply(two, (Envelope){.verb = ENVELOPE_EXPIRE});
        before = digest(one->machine);
        call.body =
            arena_pack(&one->arena, operation->request,
                       random_message(dice, operation->request, &one->arena));
        first = replica_apply(one, call);
        second = replica_apply(two, call);
        ck_assert_msg(first.kind == second.kind &&
                          equal(first.bytes, second.bytes) &&
                          digest(one->machine) == digest(two->machine),
                      "the nodes differ after %s", operation->name);
        ck_assert_msg((!operation->query && first.kind != OUTCOME_FAILED) ||
                          digest(one->machine) == before,
                      "%s has changed the state", operation->name);
        succeeded += !operation->query && first.kind != OUTCOME_FAILED;
        if (i % 500 == 499) {
            copy_state(one, two);
        }
    }
    ck_assert_uint_gt(succeeded, CALLS / 20);
    replica_free(one);
    replica_free(two);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("platform_random");
    TCase *tests = tcase_create("random");
    SRunner *runner;
    int failed;

    tcase_add_loop_test(tests, random_calls, 0,
                        g_strcmp0(g_getenv("TEST_FULL"), "1") == 0 ? 100 : 3);
    suite_add_tcase(suite, tests);
    runner = srunner_create(suite);
    srunner_run_all(runner, CK_ENV);
    failed = srunner_ntests_failed(runner);
    srunner_free(runner);
    return failed == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}
