/* SPDX-License-Identifier: Apache-2.0 */
/* Knows what is on each Raft node's disk: which log records, which snapshot and
 * which vote are durable. It uses only the node's WRITEs and the SYNCs that
 * succeeded, and never a probe in which a node claims that something is
 * durable. A disk that loses acknowledged data is not the node's fault. The
 * world reports it (FACT_DAMAGE), and the shadow begins again with what the
 * node finds then. */
#ifndef SEEDBED_DISK_SHADOW_H
#define SEEDBED_DISK_SHADOW_H

#include "nodes/cold.h"
#include "sim/engine/record.h"
#include "sim/util/index_ring.h"

typedef struct DiskShadowNode {
    /* The log as it was written: term; hash = generation of the record; prefix
     * = size of all records up to this one. */
    IndexRing log;
    uint64_t generation;
    char log_name[FILE_NAME_MAX + 1]; /* the log file written last */
    uint64_t log_file;                /* its hash, as in `pending` */
    /* Changes that no SYNC has covered yet, oldest first. */
    struct DiskShadowPending *pending;
    unsigned pending_count, pending_capacity;
    uint64_t write_count;
    GArray *covers;    /* SYNCs that have not ended */
    uint64_t snapshot; /* index of the last durable one */
    uint64_t restored; /* of the snapshot with which the node's state began */
    uint64_t found;    /* the last restart found the log up to here, though
                         * what was known of it ended before; until that is
                         * removed */
    /* Not 0: `log` begins behind this snapshot, whose name is not durable yet.
     * So only the old log counts, which is durable up to `old_durable`. */
    uint64_t awaited_snapshot, old_durable;
    uint64_t vote_term; /* durable */
    NodeId vote;
    bool recovering;       /* from a power loss until the node states its log */
    uint64_t promised;     /* what a restart must find of the log */
    uint64_t dropped_from; /* entries removed from memory from here on: their
                            * bytes may stay, but promise nothing */
    bool failing;   /* a SYNC failed, or may have: of what was written since, a
                    * new process finds a part, as after a power loss */
    bool own_names; /* its files have the names that Seedbed's Raft gives */
    bool must_halt; /* the last SYNC that failed was one of Raft's */
    bool damaged;   /* what was acknowledged is gone, until the node has told
                    * what it found */
    bool rotten;    /* a spoilt place may show at any start */
    bool forgetful; /* data were lost in a way that no program can notice, as
                     * opposed to flipped bits */
    uint64_t lost;  /* the log that a damaged disk had held: a leader that was
                    * told of it may count on it */
} DiskShadowNode;

typedef struct DiskShadow {
    unsigned node_count;
    bool ours;             /* a node wrote a file in the format of nodes/raft */
    DiskShadowNode *nodes; /* by id */
} DiskShadow;

void disk_shadow_init(DiskShadow *shadow, unsigned node_count);
void disk_shadow_clear(DiskShadow *shadow);

/* Handles a fact about the disk of fact->node, a node of the cluster. */
void disk_shadow_fact(DiskShadow *shadow, const Fact *fact);
/* Handles a FACT_FAULT: the beginning of a fault that makes disks fail. */
COLD void disk_shadow_fault(DiskShadow *shadow, const Fact *fact);
/* Node @id has learnt that the SYNC of @token is durable, or that it failed
 * with @error. */
void disk_shadow_synced(DiskShadow *shadow, NodeId id, Token token, int error);
/* Node @id has stated what it recovered or removed of its log. */
COLD void disk_shadow_probe(DiskShadow *shadow, NodeId id,
                            const uint64_t *values, uint32_t probe);
/* Removes the records below @first, which are not needed any more. */
void disk_shadow_forget(DiskShadow *shadow, uint64_t first);

/* Returns the last index up to which the log is durable without a gap, or
 * covered by a durable snapshot. Takes O(records that no SYNC has covered). */
uint64_t disk_shadow_durable(const DiskShadowNode *node);

#endif
