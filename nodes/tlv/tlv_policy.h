/* SPDX-License-Identifier: Apache-2.0 */
/* The three policies by which a receiver validates messages. */
#ifndef SEEDBED_TLV_POLICY_H
#define SEEDBED_TLV_POLICY_H

#include "nodes/tlv/tlv.h"

#ifdef __cplusplus
extern "C" {
#endif
#pragma GCC visibility push(default)

typedef enum TlvPolicy {
    TLV_PERFORMANCE = 1, /* checks the structure */
    TLV_RELIABILITY,     /* also the checksum */
    TLV_SECURITY, /* also the domain, the timestamp and the sequence number */
} TlvPolicy;

/* The state for one producer. Set it to all zero at first. */
typedef struct TlvGuard {
    bool production;          /* set it to get the stricter limits */
    uint64_t unknown_sources; /* accepted messages with no TlvSource */

    /* Private, for each source. */
    uint64_t last[256];     /* the last number that was in sequence */
    uint64_t jump[256];     /* a later number behind a gap, or 0 */
    uint32_t forget_s[256]; /* the wall time at which both expire */
} TlvGuard;

/* Returns TLV_OK if @policy accepts the message at the time @wall_ns. The guard
 * follows sequence numbers under every policy, because a source has one counter
 * for all topics. The caller limits the size. */
TlvError tlv_policy_check(TlvGuard *guard, TlvPolicy policy,
                          const void *message, size_t size, uint64_t wall_ns);
/* Notes a message that no policy checks, so that its sequence number leaves no
 * gap. Other bytes are ignored. */
void tlv_policy_note(TlvGuard *guard, const void *message, size_t size);
/* Returns the size limit for a receiver that has none of its own. Returns 0 if
 * @domain is not valid. */
size_t tlv_policy_size_max(const TlvGuard *guard, TlvDomain domain);

#pragma GCC visibility pop
#ifdef __cplusplus
}
#endif

#endif
