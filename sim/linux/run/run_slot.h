/* SPDX-License-Identifier: Apache-2.0 */
/* A slot is the memory through which a job asks for one run at a time. The
 * job is in snapshots_plugin.c, and the processes that answer are in
 * run_branch.c. */
#ifndef SEEDBED_RUN_SLOT_H
#define SEEDBED_RUN_SLOT_H

#include "sim/run/signature.h"

#define RUN_SLOT_LINES 256u

typedef enum RunSlotState {
    RUN_SLOT_IDLE,
    RUN_SLOT_ASKED,
    RUN_SLOT_CLOSED,
} RunSlotState;

/* A line of a plan. */
typedef struct RunSlotLine {
    SimTime at; /* when it takes effect, as a time of the plan */
    uint64_t hash;
} RunSlotLine;

/* A run. Its texts are in RunSlot.texts. */
typedef struct RunSlotRequest {
    uint64_t key;       /* equal for runs that may share a past */
    RunOptions options; /* without pointers */
    uint64_t mutation;  /* a hash of its name */
    bool swarm_asked;   /* not part of the scenario's text */
    unsigned aimed_max; /* not part of the plan's text */
    /* The first lines of the plan, without orders. No snapshot lies behind the
     * last one that fits. */
    RunSlotLine lines[RUN_SLOT_LINES];
    unsigned line_count;
    SimTime pause; /* take a snapshot then; SIM_NEVER: none */
    bool sooner;   /* take one only at the end of a shared start */
    bool prepares; /* the run ends at its last snapshot */
    int cpu;
    char folder[PATH_MAX];          /* RunBody.folder, or "" */
    char signature[SIGNATURE_SIZE]; /* RunOptions.signature, or "" */
} RunSlotRequest;

typedef struct RunSlot {
    uint32_t state;     /* a RunSlotState, and a futex */
    uint32_t cancelled; /* nobody wants the answer */
    pid_t server;
    int alive; /* a pidfd of the server */
    /* Files in memory. The first has the scenario's path, its text and the
     * plan's text, each with a NUL. The second is for RunBody.plan_after. */
    int texts, plan_after;
    RunSlotRequest request;
    uint64_t used_at; /* real_clock_now() of the request */
    pid_t job;        /* has made the request */
    bool answered;
    bool crowded; /* the latest snapshot was refused for lack of room */
    RunResult result;
    uint64_t
        cpu_ns;     /* of the server's processes, as far as jobs were charged */
    uint64_t bytes; /* of the snapshots */
} RunSlot;

/* Shared by all processes of a verb. */
struct RunSnapshots {
    uint64_t bytes_max;
    uint64_t
        bytes_lacking; /* what a refused snapshot would have needed, or 0 */
    unsigned losses;   /* how often a chain was spoiled or has failed */
    int locks;         /* a file; a job locks the byte of its slot */
    unsigned count;
    RunSlot slots[];
};

void run_slot_set(RunSlot *slot, RunSlotState state);
/* Tells the other side that the state has changed. */
void run_slot_wake(RunSlot *slot);
/* Waits while @slot has @state. Returns false if its server has ended. */
bool run_slot_await(RunSlot *slot, RunSlotState state);
/* Returns the number of lines of @request that take effect before @at. */
unsigned run_slot_lines_before(const RunSlotRequest *request, SimTime at);

#endif
