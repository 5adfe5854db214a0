/* SPDX-License-Identifier: Apache-2.0 */
/* The limits of the policies, and the sequence of each source. */
#include "nodes/tlv/tlv_policy.h"

#define SECOND UINT64_C(1000000000)

typedef struct Limits {
    uint64_t future_ns;
    uint64_t age_ns;
    uint64_t gap; /* numbers that may be missing in a row */
    uint32_t window_s;
    size_t size; /* for market data; doubles with each further domain */
} Limits;

static const Limits *
limits_of(const TlvGuard *guard)
{
    static const Limits usual = {5 * SECOND, 60 * SECOND, 100, 300, 4096};
    static const Limits production = {2 * SECOND, 30 * SECOND, 50, 600, 2048};

    return guard->production ? &production : &usual;
}

size_t
tlv_policy_size_max(const TlvGuard *guard, TlvDomain domain)
{
    if (domain < TLV_DOMAIN_MARKET_DATA || domain > TLV_DOMAIN_SYSTEM) {
        return 0;
    }
    return limits_of(guard)->size << (domain - TLV_DOMAIN_MARKET_DATA);
}

static bool
is_known(uint8_t source)
{
    switch (source) {
    case TLV_SOURCE_BINANCE ... TLV_SOURCE_GEMINI:
    case TLV_SOURCE_STRATEGY_FIRST ... TLV_SOURCE_STRATEGY_LAST:
    case TLV_SOURCE_PORTFOLIO ... TLV_SOURCE_EXECUTION:
    case TLV_SOURCE_DASHBOARD ... TLV_SOURCE_STATE:
    case TLV_SOURCE_RELAY_FIRST ... TLV_SOURCE_RELAY_LAST:
        return true;
    default:
        return false;
    }
}

static TlvError
check_header(const Limits *limits, const TlvMessage *message, uint64_t wall_ns)
{
    uint64_t sent_ns = message->header.timestamp_ns;
    TlvItem first = {0};
    TlvDomain domain = tlv_next(message, &first) ? tlv_type_domain(first.type)
                                                 : TLV_DOMAIN_NONE;

    if (domain != TLV_DOMAIN_NONE && domain != message->header.domain) {
        return TLV_WRONG_DOMAIN;
    }
    if (sent_ns > wall_ns) {
        return sent_ns - wall_ns > limits->future_ns ? TLV_IN_FUTURE : TLV_OK;
    }
    return wall_ns - sent_ns > limits->age_ns ? TLV_TOO_OLD : TLV_OK;
}

static bool
continues(const Limits *limits, uint64_t before, uint64_t sequence)
{
    return sequence > before && sequence - before - 1 <= limits->gap;
}

/* After a gap, the source may go on from either side of it. So neither lost
 * messages nor a single wrong number lock the source out. */
static TlvError
follow(TlvGuard *guard, const TlvHeader *header, uint64_t wall_ns)
{
    const Limits *limits = limits_of(guard);
    uint32_t now_s = (uint32_t)(wall_ns / SECOND);
    uint8_t source = header->source;

    if (guard->forget_s[source] > now_s + limits->window_s + 1) {
        /* The clock was ahead. */
        guard->forget_s[source] = now_s + limits->window_s + 1;
    }
    if (now_s < guard->forget_s[source]) {
        if (header->sequence <= guard->last[source]) {
            return TLV_DUPLICATE;
        }
        if (!continues(limits, guard->last[source], header->sequence) &&
            !continues(limits, guard->jump[source], header->sequence)) {
            guard->jump[source] = header->sequence;
            return TLV_SEQUENCE_GAP;
        }
    }
    guard->last[source] = header->sequence;
    guard->jump[source] = 0;
    guard->forget_s[source] = now_s + limits->window_s + 1;
    return TLV_OK;
}

void
tlv_policy_note(TlvGuard *guard, const void *message, size_t size)
{
    TlvMessage parsed;

    if (tlv_parse_trusted(message, size, &parsed) == TLV_OK) {
        guard->jump[parsed.header.source] = parsed.header.sequence;
    }
}

TlvError
tlv_policy_check(TlvGuard *guard, TlvPolicy policy, const void *message,
                 size_t size, uint64_t wall_ns)
{
    TlvMessage parsed;
    TlvError error = policy == TLV_PERFORMANCE
                         ? tlv_parse_trusted(message, size, &parsed)
                         : tlv_parse(message, size, &parsed);

    if (error == TLV_OK && policy == TLV_SECURITY) {
        error = check_header(limits_of(guard), &parsed, wall_ns);
    }
    if (error != TLV_OK) {
        return error;
    }
    error = follow(guard, &parsed.header, wall_ns);
    if (error != TLV_OK && policy == TLV_SECURITY) {
        return error;
    }
    guard->unknown_sources += !is_known(parsed.header.source);
    return TLV_OK;
}
