/* SPDX-License-Identifier: Apache-2.0 */
/* The values of the types that have a defined layout. Money has
 * TLV_PRICE_DECIMALS places. Reserved bytes are kept, so a record that is read
 * and added again has the same bytes. */
#ifndef SEEDBED_TLV_RECORD_H
#define SEEDBED_TLV_RECORD_H

#include "nodes/tlv/tlv_instrument.h"

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

#define TLV_LEVELS_MAX      50u
#define TLV_ORDER_BOOK_SIZE 2452u

typedef enum TlvRecovery {
    TLV_RETRANSMIT = 1,
    TLV_SNAPSHOT,
} TlvRecovery;

typedef struct TlvLevel {
    int64_t price;
    int64_t size;
    uint32_t order_count;
    uint32_t reserved;
} TlvLevel;

typedef struct TlvSide {
    uint16_t count; /* above TLV_LEVELS_MAX gives TLV_INVALID_INPUT */
    uint8_t padding[6];
    TlvLevel levels[TLV_LEVELS_MAX];
} TlvSide;

typedef struct TlvTrade {
    TlvInstrument instrument;
    int64_t price;
    int64_t volume;
    uint64_t timestamp_ns;
    uint8_t side; /* 0 buy, 1 sell */
    uint8_t padding[3];
} TlvTrade;

typedef struct TlvQuote {
    TlvInstrument instrument;
    int64_t bid_price;
    int64_t bid_size;
    int64_t ask_price;
    int64_t ask_size;
    uint64_t timestamp_ns;
    uint8_t padding[4];
} TlvQuote;

typedef struct TlvOrderBook {
    uint64_t timestamp_ns;
    uint64_t sequence;
    int64_t precision_factor;
    TlvInstrument instrument;
    TlvSide bids;
    TlvSide asks;
} TlvOrderBook;

typedef struct TlvGasPrice {
    uint64_t block;
    uint64_t timestamp_ns;
    uint32_t gas_gwei;
    uint32_t base_gwei;
    uint32_t priority_gwei;
    uint16_t venue;
    uint16_t reserved;
} TlvGasPrice;

typedef struct TlvArbitrageSignal {
    uint16_t strategy_id; /* 21 for flash arbitrage */
    uint64_t signal_id;
    uint32_t chain_id;
    uint8_t source_pool[20];
    uint8_t target_pool[20];
    uint16_t source_venue;
    uint16_t target_venue;
    uint8_t token_in[20];
    uint8_t token_out[20];
    int64_t expected_profit;
    int64_t required_capital;
    uint16_t spread_bps;
    int64_t dex_fees;
    int64_t gas_cost;
    int64_t slippage;
    int64_t net_profit;
    uint16_t slippage_tolerance_bps; /* usually 50 */
    uint32_t max_gas_price_gwei;     /* usually 100 */
    uint32_t valid_until_s;          /* Unix time, usually in 300 s */
    uint16_t priority;
    uint8_t reserved[2];
    uint64_t timestamp_ns;
} TlvArbitrageSignal;

typedef struct TlvTraceContext {
    uint64_t start_ns;
    uint64_t current_ns;
    uint8_t source;
    uint8_t span_depth;
    uint8_t stages; /* bits 1 collected, 2 relayed, 4 processed, 8 executed */
    uint8_t reserved[5];
    uint8_t trace_id[8];
} TlvTraceContext;

typedef struct TlvSystemHealth {
    uint64_t timestamp_ns;
    uint32_t connection_count;
    uint32_t message_rate;
    uint32_t last_error;
    uint16_t errors_per_thousand;
    uint16_t latency_p95_us;
    uint8_t service_type;
    uint8_t health; /* 0 ok, 1 degraded, 2 unhealthy, 3 unknown */
    uint8_t cpu_percent;
    uint8_t memory_percent;
    uint8_t reserved[20];
} TlvSystemHealth;

typedef struct TlvRecoveryRequest {
    uint64_t last_sequence;
    uint64_t current_sequence;
    uint32_t consumer_id;
    uint32_t request_type; /* a TlvRecovery */
} TlvRecoveryRequest;

/* The readers return TLV_NOT_FOUND for an item of another type, and
 * TLV_SIZE_MISMATCH for another size. */
void tlv_record_add_trade(TlvBuilder *builder, const TlvTrade *record);
TlvError tlv_record_read_trade(const TlvItem *item, TlvTrade *record);
void tlv_record_add_quote(TlvBuilder *builder, const TlvQuote *record);
TlvError tlv_record_read_quote(const TlvItem *item, TlvQuote *record);
void tlv_record_add_order_book(TlvBuilder *builder, const TlvOrderBook *record);
TlvError tlv_record_read_order_book(const TlvItem *item, TlvOrderBook *record);
void tlv_record_add_gas_price(TlvBuilder *builder, const TlvGasPrice *record);
TlvError tlv_record_read_gas_price(const TlvItem *item, TlvGasPrice *record);
void tlv_record_add_arbitrage_signal(TlvBuilder *builder,
                                     const TlvArbitrageSignal *record);
TlvError tlv_record_read_arbitrage_signal(const TlvItem *item,
                                          TlvArbitrageSignal *record);
void tlv_record_add_trace_context(TlvBuilder *builder,
                                  const TlvTraceContext *record);
TlvError tlv_record_read_trace_context(const TlvItem *item,
                                       TlvTraceContext *record);
void tlv_record_add_system_health(TlvBuilder *builder,
                                  const TlvSystemHealth *record);
TlvError tlv_record_read_system_health(const TlvItem *item,
                                       TlvSystemHealth *record);
void tlv_record_add_recovery_request(TlvBuilder *builder,
                                     const TlvRecoveryRequest *record);
TlvError tlv_record_read_recovery_request(const TlvItem *item,
                                          TlvRecoveryRequest *record);

/* Returns what a consumer should request after a gap: a snapshot if the numbers
 * are 100 or more apart, or if they went back. */
TlvRecovery tlv_record_recovery(uint64_t last_sequence,
                                uint64_t current_sequence);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
