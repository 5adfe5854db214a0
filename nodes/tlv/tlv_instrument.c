/* SPDX-License-Identifier: Apache-2.0 */
/* The forms of an instrument's id. */
#include "nodes/tlv/tlv_instrument.h"

#include "nodes/tlv/tlv_record.h"
#include "nodes/tlv/tlv_wire.h"

#define ASSET_MASK ((UINT64_C(1) << 40) - 1)

TlvInstrument
tlv_instrument_named(uint16_t venue, uint8_t asset_type, const char *symbol)
{
    uint64_t letters = 0;

    memcpy(&letters, symbol, strnlen(symbol, sizeof letters));
    return (TlvInstrument){be64toh(letters), venue, asset_type, 0};
}

bool
tlv_instrument_equal(TlvInstrument a, TlvInstrument b)
{
    return a.asset_id == b.asset_id && a.venue == b.venue &&
           a.asset_type == b.asset_type;
}

uint64_t
tlv_instrument_to_u64(TlvInstrument instrument)
{
    return (uint64_t)instrument.venue << 48 |
           (uint64_t)instrument.asset_type << 40 |
           (instrument.asset_id & ASSET_MASK);
}

TlvInstrument
tlv_instrument_from_u64(uint64_t number)
{
    return (TlvInstrument){number & ASSET_MASK, (uint16_t)(number >> 48),
                           (uint8_t)(number >> 40), 0};
}

void
tlv_instrument_pack(TlvInstrument instrument, uint8_t out[TLV_INSTRUMENT_SIZE])
{
    tlv_wire_put(out, 8, instrument.asset_id);
    tlv_wire_put(out + 8, 2, instrument.venue);
    out[10] = instrument.asset_type;
    out[11] = instrument.reserved;
}

/* Some records have other fields between the two parts. */
static TlvInstrument
read_parts(const uint8_t *asset, const uint8_t *venue)
{
    return (TlvInstrument){tlv_wire_get(asset, 8),
                           (uint16_t)tlv_wire_get(venue, 2), venue[2],
                           venue[3]};
}

TlvInstrument
tlv_instrument_unpack(const uint8_t bytes[TLV_INSTRUMENT_SIZE])
{
    return read_parts(bytes, bytes + 8);
}

bool
tlv_instrument_of(const TlvItem *item, TlvInstrument *instrument)
{
    static const struct {
        size_t type, size, asset_at, venue_at;
    } places[] = {
        {TLV_TYPE_TRADE, 40, 0, 32},
        {TLV_TYPE_QUOTE, 56, 0, 48},
        {TLV_TYPE_ORDER_BOOK, TLV_ORDER_BOOK_SIZE, 24, 32},
    };

    for (size_t i = 0; i < sizeof places / sizeof *places; i++) {
        if (item->type == places[i].type && item->size == places[i].size) {
            *instrument = read_parts(item->value + places[i].asset_at,
                                     item->value + places[i].venue_at);
            return true;
        }
    }
    return false;
}
