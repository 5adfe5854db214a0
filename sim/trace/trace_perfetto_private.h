/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files of the Perfetto trace: trace_perfetto.c reads records,
 * trace_perfetto_tracks.c knows the tracks and what is open on them. */
#ifndef SEEDBED_TRACE_PERFETTO_PRIVATE_H
#define SEEDBED_TRACE_PERFETTO_PRIVATE_H

#include "sim/trace/perfetto_writer.h"
#include "sim/trace/trace_label.h"
#include "sim/trace/trace_perfetto.h"
#include "sim/util/whole_file.h"

/* The uuid of a track is its kind << 40 | the number of its owner. */
#define TRACK_KIND_SHIFT 40
/* Each kind has this many places in the order of tracks. */
#define TRACK_RANKS 4096u

/* In the order in which the viewer shows them. */
typedef enum TracePerfettoKind {
    TRACK_RUN = 1, /* the group that holds all others */
    TRACK_CHECK,   /* by violation */
    TRACK_FAULT,   /* by line of the plan */
    TRACK_HOST,    /* of a node or client: its role, and the group of: */
    TRACK_PROCESS, /* by process of a client */
    TRACK_MESSAGES,
    TRACK_COMMIT, /* counters */
    TRACK_LOG,
    TRACK_SYNCS,
    TRACK_FLIGHT, /* of the run */
    TRACK_CLOCK,  /* of a node whose clock is not exact */
    TRACK_CHART,  /* by row of the charts; shown before the hosts */
} TracePerfettoKind;

/* The state on the track of a node. */
typedef struct TracePerfettoRole {
    const char *name; /* static; NULL: none */
    uint64_t term;    /* 0: none */
    bool paused;      /* a slice within that of the role */
} TracePerfettoRole;

typedef struct TracePerfettoNode {
    TracePerfettoRole open, now;
    uint64_t commit, last_index;
    int64_t syncs;
    int64_t clock_us; /* how far its wall clock is ahead */
    bool has_clock;   /* its track exists */
} TracePerfettoNode;

/* The open slice on the track of a fault or a client's process. */
typedef struct TracePerfettoSlot {
    uint64_t number;
    bool open;
    /* An operation is written when it has ended, because its name includes the
     * outcome. */
    SimTime since;
    char *operation;
} TracePerfettoSlot;

struct TracePerfetto {
    WholeFile *file;
    PerfettoWriter *writer;
    unsigned node_count, host_count;
    TraceGroups groups;
    TracePerfettoNode *hosts; /* by node */
    bool changed;             /* `now` of some node is not written yet */
    GArray *faults;           /* TracePerfettoSlot, by line */
    GArray *processes;        /* TracePerfettoSlot, by process */
    GArray *arrivals;         /* SimTime, a heap: the earliest first */
    unsigned violations;
    TraceLabel *label;
    GString *name, *id; /* scratch */
    GString *messages;  /* sent and received in the current record */
    GString *last_sent; /* the last kind of message that was sent */
    SimTime at;
};

static inline uint64_t
trace_perfetto_uuid(TracePerfettoKind kind, uint64_t whose)
{
    return (uint64_t)kind << TRACK_KIND_SHIFT | whose;
}

/* Changes the role of a node. @name is static. Several changes at the same time
 * are written as one. */
void trace_perfetto_role(TracePerfetto *perfetto, NodeId node, const char *name,
                         uint64_t term);
void trace_perfetto_paused(TracePerfetto *perfetto, NodeId node, bool paused);
void trace_perfetto_settle(TracePerfetto *perfetto);
/* Set the counters of a node. They are written when they change. */
void trace_perfetto_last_index(TracePerfetto *perfetto, NodeId node,
                               uint64_t index);
void trace_perfetto_syncs(TracePerfetto *perfetto, NodeId node, int64_t syncs);
/* Notes that the wall clock of @node shows @wall. */
void trace_perfetto_clock(TracePerfetto *perfetto, NodeId node, SimTime wall);

/* Begin and end a slice on the track of @kind that belongs to @whose, or set
 * the value of a counter. */
void trace_perfetto_begin(TracePerfetto *perfetto, TracePerfettoKind kind,
                          uint64_t whose, const char *category,
                          const char *name);
void trace_perfetto_end(TracePerfetto *perfetto, TracePerfettoKind kind,
                        uint64_t whose);
void trace_perfetto_count(TracePerfetto *perfetto, TracePerfettoKind kind,
                          uint64_t whose, int64_t value);
/* Describes a track below that of the run, or below that of @host if it is not
 * 0. */
void trace_perfetto_track(TracePerfetto *perfetto, TracePerfettoKind kind,
                          uint64_t whose, NodeId host, const char *name);
/* Describes the tracks that exist from the beginning. */
void trace_perfetto_describe(TracePerfetto *perfetto, const TraceAbout *about);
/* Returns the slot of @number in @slots. If it is new, *@fresh is true.
 * Borrowed until the next slot is added. */
TracePerfettoSlot *trace_perfetto_slot(GArray *slots, uint64_t number,
                                       bool *fresh);

/* trace_perfetto_sent() counts a message as on its way until @arrival.
 * trace_perfetto_until() advances the time to @at, and removes the messages
 * that have arrived. */
void trace_perfetto_sent(TracePerfetto *perfetto, SimTime arrival);
void trace_perfetto_until(TracePerfetto *perfetto, SimTime at);

/* Appends "n3" or "client 6". */
void trace_perfetto_host(const TracePerfetto *perfetto, GString *out,
                         NodeId host);

#endif
