/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and names the busiest CPU, disk, link, uplink or downlink of a run. */
#ifndef SEEDBED_BUSIEST_H
#define SEEDBED_BUSIEST_H

#include "nodes/node.h"

/* Summaries do not name a resource with a lower share. */
#define BUSIEST_SHOWN_PPB 10000000u
/* A code without this many low bits tells only the kind. */
#define BUSIEST_KIND_SHIFT 40

enum {
    BUSIEST_CPU,
    BUSIEST_DISK,
    BUSIEST_UPLINK,
    BUSIEST_LINK,
    BUSIEST_DOWNLINK,
    BUSIEST_KINDS
};

typedef struct Busiest {
    uint64_t code; /* for busiest_name(); sweeps store it; 0: all were idle */
    uint64_t ppb;
    uint64_t kind_ppb[BUSIEST_KINDS]; /* the highest share of each kind */
} Busiest;

struct CellWorld;

/* Compares the time from @from to @to, in a run that has ended at @end. */
Busiest busiest_find(const struct CellWorld *world, SimTime from, SimTime to,
                     SimTime end);
/* Returns "uplink of n1". The caller owns it. */
char *busiest_name(uint64_t code);
/* Returns "uplink of n1, 98 %". The caller owns it. */
char *busiest_text(uint64_t code, uint64_t ppb);

#endif
