/* SPDX-License-Identifier: Apache-2.0 */
/* The five services of a trading system, and the events that they exchange. */
#ifndef SEEDBED_MARKET_H
#define SEEDBED_MARKET_H

#include "nodes/tlv/tlv_record.h"

typedef enum MarketRole {
    MARKET_POLYGON,
    MARKET_KRAKEN,
    MARKET_ARBITRAGE, /* the first consumer */
    MARKET_PORTFOLIO,
    MARKET_DASHBOARD,
    MARKET_ROLES,
} MarketRole;

typedef struct MarketEvent {
    MarketRole producer;
    uint8_t type;
    const char *topic;
    const void *record; /* a struct of the type, or else a text as the value */
} MarketEvent;

extern const char *const market_names[MARKET_ROLES];
extern const MarketEvent market_events[];
extern const unsigned market_event_count;

/* Returns true if @consumer must receive @event. */
bool market_expects(MarketRole consumer, const MarketEvent *event);
/* Of @header, these two use the sequence number and the timestamp. */
void market_build(const MarketEvent *event, TlvHeader header,
                  TlvBuilder *builder);
/* Exits with the name of the first field that differs. */
void market_compare(const MarketEvent *event, TlvHeader header,
                    const void *data, size_t size);

#endif
