/* SPDX-License-Identifier: Apache-2.0 */
/* Layouts against bytes that the codec did not make; instruments; money. */
#include <check.h>
#include <glib.h>

#include "nodes/tlv/tlv_amount.h"
#include "nodes/tlv/tlv_record.h"
#include "tests/nodes/tlv/tlv_samples.h"

#define NOW TLV_SAMPLES_TIME_NS

static uint8_t buffer[TLV_SAMPLES_SIZE_MAX];
static TlvItem item;

/* Leaves the sample's first item in `item`. */
static void
expect_sample(TlvBuilder *builder, unsigned index, uint8_t source)
{
    const TlvSample *sample = &tlv_samples[index];
    TlvHeader header = {0, source, 0, index + 1, NOW};

    ck_assert_int_eq(tlv_finish(builder, &header), TLV_OK);
    ck_assert_pstr_eq(tlv_samples_check(sample, buffer, builder->size), NULL);
    item = (TlvItem){sample->type, sample->bytes + 34, sample->size - 34};
}

/* The record has the bytes of the sample, also after it was read from there. */
#define EXPECT(index, source, name, record)                                    \
    for (unsigned round = 0; round < 2; round++) {                             \
        TlvBuilder builder = tlv_begin(buffer, sizeof buffer);                 \
                                                                               \
        tlv_record_add_##name(&builder, &(record));                            \
        expect_sample(&builder, index, source);                                \
        memset(&(record), 0xAA, sizeof(record));                               \
        ck_assert_int_eq(tlv_record_read_##name(&item, &(record)), TLV_OK);    \
    }

START_TEST(layouts)
{
    TlvInstrument kraken = tlv_instrument_named(101, 50, "BTCUSD");
    TlvInstrument binance = tlv_instrument_named(100, 50, "BTCUSD"), found;
    TlvTrade trade = {kraken, 4500025000000, 150000000, NOW, 1, {0}};
    TlvQuote quote = {binance, -11, 12, 13, 14, NOW, {0}};
    TlvGasPrice gas = {50000000, NOW, 32, 30, 2, 202, 0};
    TlvArbitrageSignal chance = {21,  7,   137,        "S", "T", 300, 400, "I",
                                 "O", 900, 1000,       25,  30,  40,  55,  775,
                                 50,  100, 1700000300, 9,   "",  NOW};
    TlvTraceContext trace = {NOW, NOW + 9, 2, 1, 3, {0}, {0}};
    TlvSystemHealth health = {NOW, 5, 6, 7, 8, 9, 42, 1, 20, 30, {0}};
    TlvRecoveryRequest request = {10, 20, 3, TLV_RETRANSMIT};

    memcpy(trace.trace_id, "trace-id", 8);
    EXPECT(0, TLV_SOURCE_KRAKEN, trade, trade);
    ck_assert(tlv_instrument_of(&item, &found));
    ck_assert(tlv_instrument_equal(found, kraken));
    EXPECT(1, TLV_SOURCE_BINANCE, quote, quote);
    ck_assert(tlv_instrument_of(&item, &found));
    ck_assert(tlv_instrument_equal(found, binance));
    ck_assert(!tlv_instrument_equal(found, kraken));
    EXPECT(2, TLV_SOURCE_POLYGON, gas_price, gas);
    EXPECT(3, TLV_SOURCE_STRATEGY_FIRST, arbitrage_signal, chance);
    EXPECT(4, TLV_SOURCE_KRAKEN, trace_context, trace);
    EXPECT(5, TLV_SOURCE_METRICS, system_health, health);
    EXPECT(6, TLV_SOURCE_DASHBOARD, recovery_request, request);
    ck_assert(!tlv_instrument_of(&item, &found));
    ck_assert_int_eq(tlv_record_read_trade(&item, &trade), TLV_NOT_FOUND);
    ck_assert_int_eq(tlv_record_recovery(1, 100), TLV_RETRANSMIT);
    ck_assert_int_eq(tlv_record_recovery(1, 101), TLV_SNAPSHOT);
}
END_TEST

START_TEST(order_book)
{
    uint8_t bytes[2452] = {
        [0] = 1,  [8] = 2,  [16] = 3, [24] = 4, [32] = 5,    [34] = 6,
        [36] = 1, [44] = 7, [52] = 8, [60] = 9, [1244] = 50, [2428] = 10};
    TlvOrderBook book = {1,
                         2,
                         3,
                         {4, 5, 6, 0},
                         {1, {0}, {{7, 8, 9, 0}}},
                         {50, {0}, {[49] = {10, 0, 0, 0}}}};
    TlvBuilder builder = tlv_begin(buffer, sizeof buffer);
    TlvItem value = {TLV_TYPE_ORDER_BOOK, bytes, sizeof bytes};
    TlvInstrument found;

    tlv_record_add_order_book(&builder, &book);
    ck_assert_mem_eq(buffer + 32, "\xff\x00\x03\x94\x09", 5);
    ck_assert_mem_eq(buffer + 37, bytes, sizeof bytes);
    bytes[2428] = 11;
    ck_assert_int_eq(tlv_record_read_order_book(&value, &book), TLV_OK);
    ck_assert_int_eq(book.asks.levels[49].price, 11);
    ck_assert(tlv_instrument_of(&value, &found));
    ck_assert_uint_eq(tlv_instrument_to_u64(found), 0x0005060000000004);
    bytes[1244] = 51;
    ck_assert_int_eq(tlv_record_read_order_book(&value, &book),
                     TLV_INVALID_INPUT);
    value.size--;
    ck_assert_int_eq(tlv_record_read_order_book(&value, &book),
                     TLV_SIZE_MISMATCH);
}
END_TEST

START_TEST(instruments)
{
    TlvInstrument id = tlv_instrument_named(300, 100, "ABCDEFGHI");

    tlv_instrument_pack(id, buffer);
    ck_assert_mem_eq(buffer, "HGFEDCBA\x2c\x01\x64\x00", 12);
    ck_assert(tlv_instrument_equal(tlv_instrument_unpack(buffer), id));
    ck_assert_uint_eq(tlv_instrument_to_u64(id), 0x012c644445464748);
    id.asset_id = 0x4445464748;
    ck_assert(
        tlv_instrument_equal(tlv_instrument_from_u64(0x012c644445464748), id));
}
END_TEST

START_TEST(amounts_as_text)
{
    static const struct {
        const char *text;
        TlvError error;
        int64_t amount;
    } cases[] = {
        {"45000.25", TLV_OK, 4500025000000},
        {"-0.0000000100", TLV_OK, -1},
        {"92233720368.54775807", TLV_OK, INT64_MAX},
        {"-92233720368.54775808", TLV_OK, INT64_MIN},
        {"92233720368.54775808", TLV_OVERFLOW, 0},
        {"340282366920938463463374607431768211456", TLV_OVERFLOW, 0},
        {"0.000000001", TLV_INEXACT, 0},
        {"", TLV_INVALID_INPUT, 0},
        {"1.", TLV_INVALID_INPUT, 0},
        {"1,5", TLV_INVALID_INPUT, 0},
    };
    char text[TLV_AMOUNT_TEXT_SIZE];

    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        int64_t amount = 0;

        ck_assert_int_eq(tlv_amount_parse(cases[i].text, 8, &amount),
                         cases[i].error);
        ck_assert_int_eq(amount, cases[i].amount);
    }
    tlv_amount_format(INT64_MIN, 18, text);
    ck_assert_str_eq(text, "-9.223372036854775808");
    tlv_amount_format(-1, 6, text);
    ck_assert_str_eq(text, "-0.000001");
    tlv_amount_format(0, 0, text);
    ck_assert_str_eq(text, "0");
}
END_TEST

START_TEST(arithmetic)
{
    int64_t sum;

    tlv_amount_scale(4500025000000, 150000000, TLV_PRICE_ONE, &sum);
    ck_assert_int_eq(sum, 6750037500000);
    tlv_amount_scale(-999, 30, TLV_BASIS_POINTS, &sum);
    ck_assert_int_eq(sum, -2);
    tlv_amount_convert(1500000, 6, 18, &sum);
    ck_assert_int_eq(sum, 1500000000000000000);
    tlv_amount_add(5, 7, &sum);
    tlv_amount_subtract(sum, 2, &sum);
    ck_assert_int_eq(tlv_amount_convert(10, 0, 18, &sum), TLV_OVERFLOW);
    ck_assert_int_eq(tlv_amount_convert(101, 8, 6, &sum), TLV_INEXACT);
    ck_assert_int_eq(tlv_amount_scale(INT64_MIN, 1, -1, &sum), TLV_OVERFLOW);
    ck_assert_int_eq(tlv_amount_scale(1, 1, 0, &sum), TLV_INVALID_INPUT);
    ck_assert_int_eq(tlv_amount_add(INT64_MAX, 1, &sum), TLV_OVERFLOW);
    ck_assert_int_eq(tlv_amount_subtract(INT64_MIN, 1, &sum), TLV_OVERFLOW);
    ck_assert_int_eq(sum, 10);
}
END_TEST

int
main(void)
{
    Suite *suite = suite_create("tlv_record");
    TCase *tests = tcase_create("tlv_record");
    SRunner *runner = srunner_create(suite);

    tcase_add_test(tests, layouts);
    tcase_add_test(tests, order_book);
    tcase_add_test(tests, instruments);
    tcase_add_test(tests, amounts_as_text);
    tcase_add_test(tests, arithmetic);
    suite_add_tcase(suite, tests);
    srunner_run_all(runner, CK_ENV);
    int failed = srunner_ntests_failed(runner);

    srunner_free(runner);
    return failed != 0;
}
