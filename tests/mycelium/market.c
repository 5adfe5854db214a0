/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the events, and compares them field by field. */
#include "tests/mycelium/market.h"

#include "tests/mycelium/demand.h"

/* clang-format off */
#define BITCOIN {0x4254435553440000, TLV_VENUE_KRAKEN, TLV_ASSET_TOKEN, 0}
#define POOL    {UINT64_MAX, TLV_VENUE_QUICKSWAP, TLV_ASSET_POOL, 0}
#define THEN    UINT64_C(1700000000123456789)

static const TlvTrade sale = {BITCOIN, 4500025000000, 150000000, THEN, 1, {0}};
static const TlvTrade extreme = {POOL, INT64_MAX, INT64_MIN, THEN + 1, 0, {0}};
static const TlvQuote quote = {BITCOIN, 4499900000000, 7, 4500100000000, 9, THEN + 2, {0}};
static const TlvOrderBook book = {THEN + 3, 77, 100000000, BITCOIN,
    {2, {0}, {{4499900000000, 7, 3, 0}, {4499800000000, 20, 5, 0}}},
    {50, {0}, {{4500100000000, 9, 4, 0}, [49] = {4600000000000, 1, 2, 0}}}};
static const TlvGasPrice gas = {50000000, THEN + 4, 32, 30, 2, TLV_VENUE_POLYGON, 0};
static const TlvArbitrageSignal chance = {21, 7, 137, "source pool", "target pool",
    TLV_VENUE_SUSHI, TLV_VENUE_QUICKSWAP, "WETH", "USDC", 900, 1000, 25, 30, 40, 55,
    775, 50, 100, 1700000300, 9, {0}, THEN + 5};

const MarketEvent market_events[] = {
    {MARKET_KRAKEN,  TLV_TYPE_TRADE,            "market_data", &sale},
    {MARKET_POLYGON, TLV_TYPE_GAS_PRICE,        "market_data", &gas},
    {MARKET_KRAKEN,  TLV_TYPE_ORDER_BOOK,       "market_data", &book},
    {MARKET_KRAKEN,  TLV_TYPE_QUOTE,            "market_data", &quote},
    {MARKET_POLYGON, TLV_TYPE_POOL_SWAP,        "market_data", "1 WETH for 2000 USDC"},
    {MARKET_POLYGON, TLV_TYPE_TRADE,            "market_data", &extreme},
    {MARKET_KRAKEN,  TLV_TYPE_RISK_ALERT,       "signals",     "the position is too large"},
    {MARKET_POLYGON, TLV_TYPE_ARBITRAGE_SIGNAL, "signals",     &chance},
    {MARKET_KRAKEN,  TLV_TYPE_HEARTBEAT,        "system",      "Kraken is alive."},
    {MARKET_POLYGON, TLV_TYPE_ORDER_STATUS,     "execution",   "order 17 is in block 500"},
    {MARKET_KRAKEN,  TLV_TYPE_FILL,             "execution",   "order 18 is filled at 45000.2500"},
};
/* clang-format on */
const unsigned market_event_count = G_N_ELEMENTS(market_events);
const char *const market_names[] = {"polygon_adapter", "kraken_collector",
                                    "flash_arbitrage", "portfolio",
                                    "dashboard"};

bool
market_expects(MarketRole consumer, const MarketEvent *event)
{
    if (strcmp(event->topic, "execution") == 0) {
        return true;
    }
    switch (consumer) {
    case MARKET_ARBITRAGE:
        return event->type == TLV_TYPE_TRADE || event->type == TLV_TYPE_QUOTE ||
               event->type == TLV_TYPE_ARBITRAGE_SIGNAL;
    case MARKET_PORTFOLIO:
        return strcmp(event->topic, "market_data") == 0;
    default:
        return strcmp(event->topic, "system") != 0;
    }
}

static uint8_t
source_of(const MarketEvent *event)
{
    return event->producer == MARKET_KRAKEN ? TLV_SOURCE_KRAKEN
                                            : TLV_SOURCE_POLYGON;
}

void
market_build(const MarketEvent *event, TlvHeader header, TlvBuilder *builder)
{
    switch (event->type) {
    case TLV_TYPE_TRADE:
        tlv_record_add_trade(builder, event->record);
        break;
    case TLV_TYPE_QUOTE:
        tlv_record_add_quote(builder, event->record);
        break;
    case TLV_TYPE_ORDER_BOOK:
        tlv_record_add_order_book(builder, event->record);
        break;
    case TLV_TYPE_GAS_PRICE:
        tlv_record_add_gas_price(builder, event->record);
        break;
    case TLV_TYPE_ARBITRAGE_SIGNAL:
        tlv_record_add_arbitrage_signal(builder, event->record);
        break;
    default:
        tlv_add(builder, event->type, event->record, strlen(event->record));
    }
    header.source = source_of(event);
    DEMAND_EQUAL(tlv_finish(builder, &header), TLV_OK);
}

#define SAME(field) DEMAND_EQUAL(found.field, sent->field)
#define SAME_BYTES(field)                                                      \
    DEMAND(memcmp(found.field, sent->field, sizeof found.field) == 0,          \
           "the field " #field " has changed")

static void
compare_instrument(TlvInstrument found, const TlvInstrument *sent)
{
    SAME(asset_id);
    SAME(venue);
    SAME(asset_type);
}

static void
compare_side(TlvSide found, const TlvSide *sent)
{
    SAME(count);
    for (unsigned i = 0; i < sent->count; i++) {
        SAME(levels[i].price);
        SAME(levels[i].size);
        SAME(levels[i].order_count);
    }
}

static void
compare_trade(const TlvItem *item, const TlvTrade *sent)
{
    TlvTrade found;

    DEMAND_EQUAL(tlv_record_read_trade(item, &found), TLV_OK);
    compare_instrument(found.instrument, &sent->instrument);
    SAME(price);
    SAME(volume);
    SAME(timestamp_ns);
    SAME(side);
}

static void
compare_quote(const TlvItem *item, const TlvQuote *sent)
{
    TlvQuote found;

    DEMAND_EQUAL(tlv_record_read_quote(item, &found), TLV_OK);
    compare_instrument(found.instrument, &sent->instrument);
    SAME(bid_price);
    SAME(bid_size);
    SAME(ask_price);
    SAME(ask_size);
    SAME(timestamp_ns);
}

static void
compare_order_book(const TlvItem *item, const TlvOrderBook *sent)
{
    TlvOrderBook found;

    DEMAND_EQUAL(tlv_record_read_order_book(item, &found), TLV_OK);
    compare_instrument(found.instrument, &sent->instrument);
    compare_side(found.bids, &sent->bids);
    compare_side(found.asks, &sent->asks);
    SAME(timestamp_ns);
    SAME(sequence);
    SAME(precision_factor);
}

static void
compare_gas_price(const TlvItem *item, const TlvGasPrice *sent)
{
    TlvGasPrice found;

    DEMAND_EQUAL(tlv_record_read_gas_price(item, &found), TLV_OK);
    SAME(block);
    SAME(timestamp_ns);
    SAME(gas_gwei);
    SAME(base_gwei);
    SAME(priority_gwei);
    SAME(venue);
}

static void
compare_arbitrage_signal(const TlvItem *item, const TlvArbitrageSignal *sent)
{
    TlvArbitrageSignal found;

    DEMAND_EQUAL(tlv_record_read_arbitrage_signal(item, &found), TLV_OK);
    SAME(strategy_id);
    SAME(signal_id);
    SAME(chain_id);
    SAME_BYTES(source_pool);
    SAME_BYTES(target_pool);
    SAME(source_venue);
    SAME(target_venue);
    SAME_BYTES(token_in);
    SAME_BYTES(token_out);
    SAME(expected_profit);
    SAME(required_capital);
    SAME(spread_bps);
    SAME(dex_fees);
    SAME(gas_cost);
    SAME(slippage);
    SAME(net_profit);
    SAME(slippage_tolerance_bps);
    SAME(max_gas_price_gwei);
    SAME(valid_until_s);
    SAME(priority);
    SAME(timestamp_ns);
}

void
market_compare(const MarketEvent *event, TlvHeader header, const void *data,
               size_t size)
{
    TlvMessage message;
    TlvItem item = {0};

    DEMAND_EQUAL(tlv_parse(data, size, &message), TLV_OK);
    DEMAND(tlv_next(&message, &item), "the message has no item");
    DEMAND_EQUAL(item.type, event->type);
    DEMAND_EQUAL(message.header.domain, tlv_type_domain(event->type));
    DEMAND_EQUAL(message.header.source, source_of(event));
    DEMAND_EQUAL(message.header.flags, 0);
    DEMAND_EQUAL(message.header.sequence, header.sequence);
    DEMAND_EQUAL(message.header.timestamp_ns, header.timestamp_ns);
    switch (event->type) {
    case TLV_TYPE_TRADE:
        compare_trade(&item, event->record);
        break;
    case TLV_TYPE_QUOTE:
        compare_quote(&item, event->record);
        break;
    case TLV_TYPE_ORDER_BOOK:
        compare_order_book(&item, event->record);
        break;
    case TLV_TYPE_GAS_PRICE:
        compare_gas_price(&item, event->record);
        break;
    case TLV_TYPE_ARBITRAGE_SIGNAL:
        compare_arbitrage_signal(&item, event->record);
        break;
    default:
        DEMAND_EQUAL(item.size, strlen(event->record));
        DEMAND(memcmp(item.value, event->record, item.size) == 0,
               "the value of type %u has changed", item.type);
    }
    DEMAND(!tlv_next(&message, &item), "the message has a second item");
}
