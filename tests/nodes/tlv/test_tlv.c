/* SPDX-License-Identifier: Apache-2.0 */
/* The bytes of messages, damage to them, and the policies. */
#include <check.h>
#include <glib.h>

#include "nodes/tlv/tlv_policy.h"
#include "tests/nodes/tlv/tlv_samples.h"

#define NOW    TLV_SAMPLES_TIME_NS
#define SECOND UINT64_C(1000000000)

static uint8_t buffer[TLV_MESSAGE_MAX + 8], data[TLV_MESSAGE_MAX];
static TlvMessage message;
static TlvItem item;

START_TEST(old_relay_messages)
{
    for (size_t i = 0; i < tlv_samples_count; i++) {
        const TlvSample *sample = &tlv_samples[i];
        char *problem = tlv_samples_check(sample, sample->bytes, sample->size);

        ck_assert_msg(problem == NULL, "%s", problem);
        for (size_t size = 0; size < sample->size; size++) {
            g_autofree void *cut = g_memdup2(sample->bytes, size);

            ck_assert_int_eq(tlv_parse(cut, size, &message), TLV_TRUNCATED);
        }
    }
    g_autofree char *line = tlv_samples_check(tlv_samples, "", 0);

    ck_assert_str_eq(line,
                     "a trade from Kraken: the TLV message is incomplete");
}
END_TEST

START_TEST(every_type_and_every_bit)
{
    for (uint8_t type = 1; type < 255; type++) {
        TlvHeader header = {0, 7, 0x81, UINT64_MAX - type, NOW};
        uint8_t *bytes = buffer + type % 8;
        size_t size = tlv_samples_build(type, header, bytes);
        TlvBuilder again = tlv_begin(data, size);

        ck_assert_int_eq(tlv_parse(bytes, size, &message), TLV_OK);
        ck_assert_uint_eq(message.header.flags, header.flags);
        ck_assert_uint_eq(message.header.sequence, header.sequence);
        ck_assert(!tlv_find(&message, type ^ 1, &item));
        ck_assert(tlv_find(&message, type, &item));
        ck_assert_ptr_eq(item.value + item.size, bytes + size);
        tlv_add(&again, type, item.value, item.size);
        ck_assert_int_eq(tlv_finish(&again, &message.header), TLV_OK);
        ck_assert_mem_eq(data, bytes, size);
        ck_assert_pstr_eq(tlv_topic(bytes, size), type < 20    ? "market_data"
                                                  : type < 40  ? "signals"
                                                  : type < 60  ? "execution"
                                                  : type < 80  ? "signals"
                                                  : type < 120 ? "system"
                                                               : NULL);
        for (size_t bit = 0; bit < 8 * size; bit++) {
            bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
            if (tlv_parse(bytes, size, &message) == TLV_OK) {
                ck_abort_msg("type %u: bit %zu was not noticed", type, bit);
            }
            bytes[bit / 8] ^= (uint8_t)(1u << bit % 8);
        }
    }
}
END_TEST

START_TEST(malformed)
{
    static const struct {
        size_t at;
        uint8_t byte;
        TlvError error;
    } cases[] = {
        {0, 0xDE, TLV_BAD_MAGIC},    {4, 0, TLV_BAD_DOMAIN},
        {4, 5, TLV_BAD_DOMAIN},      {5, 2, TLV_BAD_VERSION},
        {24, 9, TLV_TRAILING_BYTES}, {24, 11, TLV_TRUNCATED},
        {26, 16, TLV_TOO_LARGE},     {32, 0, TLV_BAD_TYPE},
        {33, 1, TLV_BAD_EXTENDED},   {34, 255, TLV_BAD_TYPE},
        {34, 1, TLV_SIZE_MISMATCH},  {35, 6, TLV_TRUNCATED_ITEM},
        {35, 4, TLV_TRUNCATED_ITEM},
    };
    const TlvSample *extended = &tlv_samples[7];

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        memcpy(buffer, extended->bytes, extended->size);
        buffer[cases[i].at] = cases[i].byte;
        ck_assert_int_eq(tlv_parse_trusted(buffer, extended->size, &message),
                         cases[i].error);
        ck_assert(!tlv_next(&message, &(TlvItem){0}));
        ck_assert_ptr_null(tlv_topic(buffer, extended->size));
    }
}
END_TEST

static TlvError
build(uint8_t type, size_t size, size_t capacity)
{
    TlvBuilder builder = tlv_begin(buffer, capacity);

    tlv_add_large(&builder, type, data, size);
    return tlv_finish(&builder, &(TlvHeader){0});
}

START_TEST(limits_of_the_builder)
{
    TlvBuilder builder = tlv_begin(buffer, sizeof buffer);

    ck_assert_int_eq(build(1, 40, 74), TLV_OK);
    ck_assert_int_eq(build(1, 40, 73), TLV_BUFFER_TOO_SMALL);
    ck_assert_int_eq(build(2, 52, 999), TLV_SIZE_MISMATCH);
    ck_assert_int_eq(build(17, 52, 999), TLV_OK);
    ck_assert_int_eq(build(255, 1, 999), TLV_BAD_TYPE);
    ck_assert_int_eq(build(200, 1, 999), TLV_BAD_DOMAIN);
    ck_assert_int_eq(build(5, 1048401, sizeof buffer), TLV_TOO_LARGE);
    ck_assert_ptr_null(tlv_reserve(&builder, 5, 65536));
    ck_assert_ptr_null(tlv_reserve(&builder, 5, 1));
    ck_assert_int_eq(builder.error, TLV_TOO_LARGE);
}
END_TEST

START_TEST(forms_and_chunks)
{
    static const struct {
        size_t size, overhead;
        const char *head;
    } cases[] = {
        {0, 2, "\x05\x00"},
        {255, 2, "\x05\xff"},
        {256, 5, "\xff\x00\x05\x00\x01"},
        {65535, 5, "\xff\x00\x05\xff\xff"},
        {65536, 9 + 6, "\xff\x00\x05\xff\xff\0\0\0\0"},
        {131062, 9 + 9, "\xff\x00\x05\xff\xff\0\0\0\0"},
        {1048400, 144, "\xff\x00\x05\xff\xff\0\0\0\0"},
    };
    size_t size;

    for (size_t i = 0; i < sizeof data; i++) {
        data[i] = (uint8_t)(i % 251);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree uint8_t *joined = g_malloc0(cases[i].size + 1);

        ck_assert_int_eq(build(5, cases[i].size, sizeof buffer), TLV_OK);
        ck_assert_mem_eq(buffer + 32, cases[i].head, MIN(cases[i].overhead, 9));
        ck_assert_int_eq(tlv_measure(buffer, 32, &size), TLV_OK);
        ck_assert_uint_eq(size, 32 + cases[i].overhead + cases[i].size);
        ck_assert_int_eq(tlv_parse(buffer, size, &message), TLV_OK);
        ck_assert_int_eq(tlv_join(&message, 5, joined, cases[i].size, &size),
                         TLV_OK);
        ck_assert_uint_eq(size, cases[i].size);
        ck_assert_mem_eq(joined, data, size);
    }
    ck_assert_int_eq(tlv_join(&message, 5, NULL, 0, &size),
                     TLV_BUFFER_TOO_SMALL);
    ck_assert_uint_eq(size, 1048400);
    ck_assert_int_eq(tlv_join(&message, 6, NULL, 0, &size), TLV_NOT_FOUND);
    ck_assert_mem_eq(buffer + 32 + 65545, "\1\0\0\0", 4);
    buffer[32 + 65545] = 2;
    ck_assert_int_eq(tlv_join(&message, 5, NULL, 0, &size), TLV_BAD_CHUNKS);
}
END_TEST

static TlvError
offer(TlvGuard *guard, TlvPolicy policy, TlvHeader header, uint64_t wall_ns)
{
    size_t size = tlv_samples_build(TLV_TYPE_FILL, header, buffer);

    return tlv_policy_check(guard, policy, buffer, size, wall_ns);
}

START_TEST(checksum_and_domain)
{
    for (TlvPolicy policy = TLV_PERFORMANCE; policy <= TLV_SECURITY; policy++) {
        TlvGuard guard = {0};
        size_t size = tlv_samples_build(1, (TlvHeader){0}, data);

        memset(data + 28, 0, 4);
        ck_assert_int_eq(tlv_policy_check(&guard, policy, data, size, 0),
                         policy == TLV_PERFORMANCE ? TLV_OK : TLV_BAD_CHECKSUM);
        ck_assert_int_eq(tlv_policy_check(&guard, policy, data, size - 1, 0),
                         TLV_TRUNCATED);
        ck_assert_int_eq(offer(&guard, policy, (TlvHeader){.domain = 1}, NOW),
                         policy == TLV_SECURITY ? TLV_WRONG_DOMAIN : TLV_OK);
    }
}
END_TEST

static void
check_limits(TlvGuard guard, uint64_t future, uint64_t age, uint64_t gap,
             uint64_t window)
{
    const struct {
        uint64_t sequence, sent, wall;
        TlvError error;
    } steps[] = {
        {1, NOW + future + 1, NOW, TLV_IN_FUTURE},
        {1, NOW + future, NOW, TLV_OK},
        {2, NOW - age - 1, NOW, TLV_TOO_OLD},
        {2, NOW - age, NOW, TLV_OK},
        {4 + gap, NOW, NOW, TLV_SEQUENCE_GAP},
        {3 + gap, NOW, NOW, TLV_OK},
        {1, NOW + window, NOW + window, TLV_DUPLICATE},
        {1, NOW + window, NOW + window + SECOND, TLV_OK},
        /* The clock jumps ahead, and back. */
        {2, NOW + 100 * window, NOW + 100 * window, TLV_OK},
        {1, NOW + 2 * window, NOW + 2 * window, TLV_DUPLICATE},
        {1, NOW + 3 * window, NOW + 3 * window + SECOND, TLV_OK},
    };

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        TlvHeader header = {0, 1, 0, steps[i].sequence, steps[i].sent};
        TlvError error = offer(&guard, TLV_SECURITY, header, steps[i].wall);

        ck_assert_msg(error == steps[i].error, "step %zu: %s", i,
                      tlv_error_text(error));
    }
}

START_TEST(both_sets_of_limits)
{
    TlvGuard usual = {0}, production = {.production = true};

    check_limits(usual, 5 * SECOND, 60 * SECOND, 100, 300 * SECOND);
    check_limits(production, 2 * SECOND, 30 * SECOND, 50, 600 * SECOND);
    ck_assert_uint_eq(tlv_policy_size_max(&usual, TLV_DOMAIN_SYSTEM), 32768);
    ck_assert_uint_eq(tlv_policy_size_max(&production, TLV_DOMAIN_SIGNAL),
                      4096);
}
END_TEST

START_TEST(sequences)
{
    static const struct {
        TlvPolicy policy;
        uint8_t source;
        uint64_t sequence;
        TlvError error;
    } steps[] = {
        {TLV_SECURITY, 1, 5000, TLV_OK},
        {TLV_SECURITY, 1, 5000, TLV_DUPLICATE},
        {TLV_SECURITY, 99, 1, TLV_OK},
        {TLV_SECURITY, 1, 6000, TLV_SEQUENCE_GAP},
        {TLV_SECURITY, 1, 6001, TLV_OK},
        {TLV_SECURITY, 1, UINT64_MAX, TLV_SEQUENCE_GAP},
        {TLV_SECURITY, 1, 6002, TLV_OK},
        {TLV_PERFORMANCE, 1, 7000, TLV_OK},
        {TLV_SECURITY, 1, 7001, TLV_OK},
        {TLV_RELIABILITY, 1, 7000, TLV_OK},
        {TLV_SECURITY, 1, 7001, TLV_DUPLICATE},
    };
    TlvGuard guard = {0};

    for (size_t i = 0; i < G_N_ELEMENTS(steps); i++) {
        TlvHeader header = {0, steps[i].source, 0, steps[i].sequence, NOW};
        TlvError error = offer(&guard, steps[i].policy, header, NOW);

        ck_assert_msg(error == steps[i].error, "step %zu: %s", i,
                      tlv_error_text(error));
    }
    ck_assert_uint_eq(guard.unknown_sources, 1);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("tlv");
    TCase *tests = tcase_create("tlv");
    SRunner *runner = srunner_create(suite);

    tcase_add_test(tests, old_relay_messages);
    tcase_add_test(tests, every_type_and_every_bit);
    tcase_add_test(tests, malformed);
    tcase_add_test(tests, limits_of_the_builder);
    tcase_add_test(tests, forms_and_chunks);
    tcase_add_test(tests, checksum_and_domain);
    tcase_add_test(tests, both_sets_of_limits);
    tcase_add_test(tests, sequences);
    suite_add_tcase(suite, tests);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);

    srunner_free(runner);
    return failed != 0;
}
