/* SPDX-License-Identifier: Apache-2.0 */
/* What happened to one packet: how many copies arrive, when, and with what
 * damage, or which rule dropped it. Also which of the configured words made a
 * difference. */
#ifndef SEEDBED_FATE_H
#define SEEDBED_FATE_H

#include "netmodel/netem.h"
#include "nodes/node.h"

typedef enum FateDrop {
    FATE_NOT_DROPPED = 0,
    FATE_LOSS,          /* lost by the loss model */
    FATE_QUEUE_FULL,    /* the queue was full: `limit` or `limit-bytes` */
    FATE_MTU,           /* larger than `mtu N drop` allows */
    FATE_PARTITION,     /* by the simulator: a partition is in the way */
    FATE_NO_LINK,       /* by the simulator: there is no such link */
    FATE_NODE_DOWN,     /* by the simulator: the receiver is down */
    FATE_CHECKSUM,      /* the receiver's checksum showed the damage */
    FATE_NO_CONNECTION, /* by the simulator: the sender has to dial again */
} FateDrop;
#define FATE_DROPS 9u

#define FATE_COPIES_MAX 2u

typedef struct FateCopy {
    SimTime at;   /* when it arrives; not before it was sent */
    uint64_t bit; /* if corrupt: the number of the bit that is flipped */
    bool corrupt;
} FateCopy;

/* @copy_count is 0 if the packet was dropped, and only then. A packet that was
 * both duplicated and lost arrives once, as in netem. If only the duplicate
 * finds the queue full, it is missing. All padding is zero. */
typedef struct Fate {
    FateDrop drop;
    unsigned copy_count; /* 0..FATE_COPIES_MAX */
    FateCopy copies[FATE_COPIES_MAX];
    bool reordered; /* copy 0 skipped the delay and the queue */
    bool unheard;   /* by the simulator: TCP's answer from the peer is lost */
    unsigned fragments; /* how many fragments the packet had; at least 1 */
    uint32_t mattered;  /* NetemWord bits that made a difference */
} Fate;

/* Removes the copies that are damaged, as the checksums of UDP and TCP do. */
void fate_verify(Fate *fate);

/* Returns "delivered", "loss", "queue-full", "mtu", "partition", "no-link",
 * "node-down", "checksum" or "no-connection". */
const char *fate_drop_text(FateDrop drop);

#endif
