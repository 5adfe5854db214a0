/* SPDX-License-Identifier: Apache-2.0 */
/* What a leader sends to one follower: each entry as soon as the window allows,
 * and again only after a sign of loss (thesis section 10.2); and heartbeats in
 * between. */
#ifndef SEEDBED_DUTY_FLOW_H
#define SEEDBED_DUTY_FLOW_H

#include "sim/protocols/raft/duties/duty_install.h"

typedef struct DutyFlow {
    NodeId peer;
    RaftPeerMode mode;
    uint64_t match; /* the last entry that it has acknowledged */
    uint64_t next;  /* the next entry to send */
    uint64_t
        last; /* the last one that it may get; set it before each judgement */
    bool may_probe;     /* a probe is due */
    uint64_t stale;     /* answers up to this sequence are outdated */
    uint64_t heartbeat; /* the sequence of the last one */
    uint64_t gap;       /* the first entry that the follower lacks */
    unsigned gap_count; /* how often it has said so */
    uint64_t streamed;  /* the last entry on the stream; 0: all have arrived */
    unsigned quiet;     /* heartbeats since the last progress on the stream */
    GArray *window;     /* the last index of each unanswered message */
    SimTime sent_at;    /* of entries, a snapshot or a heartbeat */
    DutyInstall install;
} DutyFlow;

/* Begins with entry @next. @flow is zero, or has been used before. */
void duty_flow_begin(DutyFlow *flow, const DutyStep *step, NodeId peer,
                     uint64_t next);
void duty_flow_clear(DutyFlow *flow);
/* In each step, call the first for each answer of the follower, and then the
 * second. @sequence is that of the leader's last request before the step. */
void duty_flow_hears(DutyFlow *flow, const DutyStep *step, const RaftMessage *m,
                     uint64_t sequence);
void duty_flow_judge(DutyFlow *flow, const DutyStep *step, uint64_t sequence);

#endif
