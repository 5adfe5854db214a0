/* SPDX-License-Identifier: Apache-2.0 */
/* The items of an accepted TLV message must be the same after it is built
 * again. The input is tried as a message, as its items, and as an amount. */
#include <glib.h>

#include "nodes/tlv/tlv_amount.h"
#include "nodes/tlv/tlv_policy.h"
#include "nodes/tlv/tlv_record.h"
#include "nodes/tlv/tlv_wire.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#define COPY_IF(name, Record)                                                  \
    do {                                                                       \
        Record record;                                                         \
                                                                               \
        if (tlv_record_read_##name(item, &record) == TLV_OK) {                 \
            tlv_record_add_##name(builder, &record);                           \
            return;                                                            \
        }                                                                      \
    } while (0)

static void
copy_item(TlvBuilder *builder, const TlvItem *item)
{
    tlv_instrument_of(item, &(TlvInstrument){0});
    COPY_IF(trade, TlvTrade);
    COPY_IF(quote, TlvQuote);
    COPY_IF(order_book, TlvOrderBook);
    COPY_IF(gas_price, TlvGasPrice);
    COPY_IF(arbitrage_signal, TlvArbitrageSignal);
    COPY_IF(trace_context, TlvTraceContext);
    COPY_IF(system_health, TlvSystemHealth);
    COPY_IF(recovery_request, TlvRecoveryRequest);
    tlv_add(builder, item->type, item->value, item->size);
}

static void
try_message(const uint8_t *data, size_t size)
{
    TlvMessage first, second;
    TlvItem a = {0}, b = {0};
    TlvGuard guard = {0};
    uint8_t joined[64];

    if (tlv_parse_trusted(data, size, &first) != TLV_OK) {
        g_assert(tlv_parse(data, size, &first) != TLV_OK);
        g_assert(tlv_topic(data, size) == NULL);
        return;
    }
    g_autofree uint8_t *copy = g_malloc(size);
    TlvBuilder builder = tlv_begin(copy, size);

    for (TlvItem item = {0}; tlv_next(&first, &item);) {
        copy_item(&builder, &item);
    }
    g_assert(tlv_finish(&builder, &first.header) == TLV_OK);
    g_assert(tlv_parse(copy, builder.size, &second) == TLV_OK);
    g_assert(memcmp(copy, data, 24) == 0);
    g_assert(tlv_topic(copy, builder.size) == tlv_topic(data, size));
    while (tlv_next(&first, &a)) {
        g_assert(tlv_next(&second, &b));
        g_assert(a.type == b.type && a.size == b.size);
        g_assert(memcmp(a.value, b.value, a.size) == 0);
    }
    g_assert(!tlv_next(&second, &b));
    tlv_join(&first, a.type, joined, sizeof joined, &size);
    tlv_policy_check(&guard, TLV_SECURITY, copy, builder.size, 1);
    g_assert(tlv_policy_check(&guard, TLV_SECURITY, copy, builder.size, 1) !=
             TLV_OK);
}

static void
try_amount(const uint8_t *data, size_t size)
{
    g_autofree char *text = g_strndup((const char *)data + 1, size - 1);
    char written[TLV_AMOUNT_TEXT_SIZE];
    int64_t first, second;

    if (tlv_amount_parse(text, data[0], &first) == TLV_OK) {
        g_assert(tlv_amount_format(first, data[0], written) == TLV_OK);
        g_assert(tlv_amount_parse(written, data[0], &second) == TLV_OK);
        g_assert(first == second);
    }
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autofree uint8_t *framed = g_malloc(TLV_HEADER_SIZE + size);
    TlvBuilder empty = tlv_begin(framed, TLV_HEADER_SIZE);

    try_message(data, size);
    if (size > 0) {
        tlv_finish(&empty, &(TlvHeader){.domain = TLV_DOMAIN_SIGNAL});
        tlv_wire_put(framed + 24, 4, size);
        memcpy(framed + TLV_HEADER_SIZE, data, size);
        try_message(framed, TLV_HEADER_SIZE + size);
        try_amount(data, size);
    }
    return 0;
}
