/* SPDX-License-Identifier: Apache-2.0 */
/* The id of an asset at a venue. */
#ifndef SEEDBED_TLV_INSTRUMENT_H
#define SEEDBED_TLV_INSTRUMENT_H

#include "nodes/tlv/tlv.h"

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

#define TLV_INSTRUMENT_SIZE 12u

/* Other venues and asset types are valid, too. */
typedef enum TlvVenue {
    TLV_VENUE_NYSE = 1,
    TLV_VENUE_NASDAQ = 2,
    TLV_VENUE_BINANCE = 100,
    TLV_VENUE_KRAKEN = 101,
    TLV_VENUE_COINBASE = 102,
    TLV_VENUE_ETHEREUM = 200,
    TLV_VENUE_BITCOIN = 201,
    TLV_VENUE_POLYGON = 202,
    TLV_VENUE_UNISWAP_V2 = 300,
    TLV_VENUE_UNISWAP_V3 = 301,
    TLV_VENUE_SUSHI = 302,
    TLV_VENUE_CURVE = 303,
    TLV_VENUE_BALANCER = 304,
    TLV_VENUE_QUICKSWAP = 400,
    TLV_VENUE_DERIBIT = 700,
    TLV_VENUE_COMEX = 800,
    TLV_VENUE_CME = 801,
    TLV_VENUE_TEST = 65000,
    TLV_VENUE_MOCK = 65001,
} TlvVenue;

typedef enum TlvAssetType {
    TLV_ASSET_STOCK = 1,
    TLV_ASSET_INDEX = 6,
    TLV_ASSET_TOKEN = 50,
    TLV_ASSET_WRAPPED = 54,
    TLV_ASSET_POOL = 100,
    TLV_ASSET_OPTION = 150,
    TLV_ASSET_TEST = 250,
} TlvAssetType;

typedef struct TlvInstrument {
    uint64_t asset_id;
    uint16_t venue;
    uint8_t asset_type;
    uint8_t reserved;
} TlvInstrument;

/* The asset id is the first 8 bytes of @symbol, filled up with zeros, as a
 * big-endian number. */
TlvInstrument tlv_instrument_named(uint16_t venue, uint8_t asset_type,
                                   const char *symbol);
bool tlv_instrument_equal(TlvInstrument a, TlvInstrument b);
/* Keeps only the low 40 bits of the asset id, so it drops the first three
 * letters of a symbol. Do not use it to compare instruments. */
uint64_t tlv_instrument_to_u64(TlvInstrument instrument);
TlvInstrument tlv_instrument_from_u64(uint64_t number);
void tlv_instrument_pack(TlvInstrument instrument,
                         uint8_t out[TLV_INSTRUMENT_SIZE]);
TlvInstrument tlv_instrument_unpack(const uint8_t bytes[TLV_INSTRUMENT_SIZE]);
/* Reads the instrument of a trade, a quote or an order book. Returns false for
 * any other item. */
bool tlv_instrument_of(const TlvItem *item, TlvInstrument *instrument);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
