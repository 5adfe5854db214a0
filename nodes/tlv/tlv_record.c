/* SPDX-License-Identifier: Apache-2.0 */
/* Each layout is one function that lists its fields in their order. The same
 * function reads and writes. */
#include "nodes/tlv/tlv_record.h"

#include "nodes/tlv/tlv_wire.h"

/* One of the two pointers is NULL. */
typedef struct Cursor {
    const uint8_t *in;
    uint8_t *out;
    size_t at;
    TlvError error;
} Cursor;

static inline void
walk_bytes(Cursor *cursor, uint8_t *bytes, size_t size)
{
    if (cursor->out != NULL) {
        memcpy(cursor->out + cursor->at, bytes, size);
    } else {
        memcpy(bytes, cursor->in + cursor->at, size);
    }
    cursor->at += size;
}

static inline uint64_t
walk_number(Cursor *cursor, uint64_t number, size_t width)
{
    uint8_t bytes[sizeof number];

    tlv_wire_put(bytes, width, number);
    walk_bytes(cursor, bytes, width);
    return tlv_wire_get(bytes, width);
}

#define BYTES(field) walk_bytes(cursor, record->field, sizeof record->field)
#define NUMBER(field)                                                          \
    (record->field = (typeof(record->field))walk_number(                       \
         cursor, (uint64_t)record->field, sizeof record->field))

static inline void
walk_venue(Cursor *cursor, TlvInstrument *record)
{
    NUMBER(venue);
    NUMBER(asset_type);
    NUMBER(reserved);
}

static void
walk_side(Cursor *cursor, TlvSide *record)
{
    NUMBER(count);
    BYTES(padding);
    for (unsigned i = 0; i < TLV_LEVELS_MAX; i++) {
        NUMBER(levels[i].price);
        NUMBER(levels[i].size);
        NUMBER(levels[i].order_count);
        NUMBER(levels[i].reserved);
    }
    if (record->count > TLV_LEVELS_MAX) {
        record->count = 0;
        cursor->error = TLV_INVALID_INPUT;
    }
}

static inline void
walk_trade(Cursor *cursor, TlvTrade *record)
{
    NUMBER(instrument.asset_id);
    NUMBER(price);
    NUMBER(volume);
    NUMBER(timestamp_ns);
    walk_venue(cursor, &record->instrument);
    NUMBER(side);
    BYTES(padding);
}

static inline void
walk_quote(Cursor *cursor, TlvQuote *record)
{
    NUMBER(instrument.asset_id);
    NUMBER(bid_price);
    NUMBER(bid_size);
    NUMBER(ask_price);
    NUMBER(ask_size);
    NUMBER(timestamp_ns);
    walk_venue(cursor, &record->instrument);
    BYTES(padding);
}

static inline void
walk_order_book(Cursor *cursor, TlvOrderBook *record)
{
    NUMBER(timestamp_ns);
    NUMBER(sequence);
    NUMBER(precision_factor);
    NUMBER(instrument.asset_id);
    walk_venue(cursor, &record->instrument);
    walk_side(cursor, &record->bids);
    walk_side(cursor, &record->asks);
}

static inline void
walk_gas_price(Cursor *cursor, TlvGasPrice *record)
{
    NUMBER(block);
    NUMBER(timestamp_ns);
    NUMBER(gas_gwei);
    NUMBER(base_gwei);
    NUMBER(priority_gwei);
    NUMBER(venue);
    NUMBER(reserved);
}

static inline void
walk_arbitrage_signal(Cursor *cursor, TlvArbitrageSignal *record)
{
    NUMBER(strategy_id);
    NUMBER(signal_id);
    NUMBER(chain_id);
    BYTES(source_pool);
    BYTES(target_pool);
    NUMBER(source_venue);
    NUMBER(target_venue);
    BYTES(token_in);
    BYTES(token_out);
    NUMBER(expected_profit);
    NUMBER(required_capital);
    NUMBER(spread_bps);
    NUMBER(dex_fees);
    NUMBER(gas_cost);
    NUMBER(slippage);
    NUMBER(net_profit);
    NUMBER(slippage_tolerance_bps);
    NUMBER(max_gas_price_gwei);
    NUMBER(valid_until_s);
    NUMBER(priority);
    BYTES(reserved);
    NUMBER(timestamp_ns);
}

static inline void
walk_trace_context(Cursor *cursor, TlvTraceContext *record)
{
    NUMBER(start_ns);
    NUMBER(current_ns);
    NUMBER(source);
    NUMBER(span_depth);
    NUMBER(stages);
    BYTES(reserved);
    BYTES(trace_id);
}

static inline void
walk_system_health(Cursor *cursor, TlvSystemHealth *record)
{
    NUMBER(timestamp_ns);
    NUMBER(connection_count);
    NUMBER(message_rate);
    NUMBER(last_error);
    NUMBER(errors_per_thousand);
    NUMBER(latency_p95_us);
    NUMBER(service_type);
    NUMBER(health);
    NUMBER(cpu_percent);
    NUMBER(memory_percent);
    BYTES(reserved);
}

static inline void
walk_recovery_request(Cursor *cursor, TlvRecoveryRequest *record)
{
    NUMBER(last_sequence);
    NUMBER(current_sequence);
    NUMBER(consumer_id);
    NUMBER(request_type);
}

#define RECORD(name, Record, number, bytes)                                    \
    void tlv_record_add_##name(TlvBuilder *builder, const Record *record)      \
    {                                                                          \
        Cursor cursor = {.out = tlv_reserve(builder, number, bytes)};          \
        Record copy = *record;                                                 \
                                                                               \
        if (cursor.out != NULL) {                                              \
            walk_##name(&cursor, &copy);                                       \
            builder->error = cursor.error;                                     \
        }                                                                      \
    }                                                                          \
                                                                               \
    TlvError tlv_record_read_##name(const TlvItem *item,                       \
                                    typeof(Record) *record)                    \
    {                                                                          \
        Cursor cursor = {.in = item->value};                                   \
                                                                               \
        *record = (Record){0};                                                 \
        if (item->type != (number)) {                                          \
            return TLV_NOT_FOUND;                                              \
        }                                                                      \
        if (item->size != (bytes)) {                                           \
            return TLV_SIZE_MISMATCH;                                          \
        }                                                                      \
        walk_##name(&cursor, record);                                          \
        return cursor.error;                                                   \
    }

RECORD(trade, TlvTrade, TLV_TYPE_TRADE, 40)
RECORD(quote, TlvQuote, TLV_TYPE_QUOTE, 56)
RECORD(order_book, TlvOrderBook, TLV_TYPE_ORDER_BOOK, TLV_ORDER_BOOK_SIZE)
RECORD(gas_price, TlvGasPrice, TLV_TYPE_GAS_PRICE, 32)
RECORD(arbitrage_signal, TlvArbitrageSignal, TLV_TYPE_ARBITRAGE_SIGNAL, 170)
RECORD(trace_context, TlvTraceContext, TLV_TYPE_TRACE_CONTEXT, 32)
RECORD(system_health, TlvSystemHealth, TLV_TYPE_SYSTEM_HEALTH, 48)
RECORD(recovery_request, TlvRecoveryRequest, TLV_TYPE_RECOVERY_REQUEST, 24)

TlvRecovery
tlv_record_recovery(uint64_t last_sequence, uint64_t current_sequence)
{
    return current_sequence >= last_sequence &&
                   current_sequence - last_sequence < 100
               ? TLV_RETRANSMIT
               : TLV_SNAPSHOT;
}
