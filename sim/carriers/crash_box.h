/* SPDX-License-Identifier: Apache-2.0 */
/* Finds out how a simulation crashed. A node that is called directly ends the
 * whole process when it crashes. So the engine runs in a forked child, which
 * notes in shared memory what it is about to do. The parent reads these notes
 * after a crash. */
#ifndef SEEDBED_CRASH_BOX_H
#define SEEDBED_CRASH_BOX_H

#include <errno.h>
#include <glib.h>
#include <sys/types.h>

#include "sim/carriers/carrier.h"

#define CRASH_INPUTS 16u /* a power of two */

typedef struct CrashBox CrashBox;

/* One of the last inputs. */
typedef struct CrashInput {
    SimTime at; /* virtual time */
    NodeId node;
    InputKind kind;
    uint64_t detail; /* timer id, link or token; else 0 */
} CrashInput;

/* The function of a program that is being called. */
typedef enum CrashCall {
    CRASH_STEP,
    CRASH_LOAD, /* initialisation of a shared object */
    CRASH_TRY,  /* make(), only to check the configuration */
    CRASH_MAKE, /* make(), for a new incarnation */
    CRASH_FREE,
    CRASH_COMPANION, /* any function of a companion; `node` is 1 */
} CrashCall;

/* The notes of one thread, in memory shared with the parent. */
typedef struct CrashSlot {
    SimTime at;     /* virtual time of the current event */
    uint64_t event; /* its number */
    NodeId node;    /* the node whose program runs; 0: none */
    CrashCall call;
    size_t input_size; /* of the text that a call other than a step handles */
    uint64_t steps;    /* so far */
    uint64_t calls;    /* of all functions but step() */
    bool returned;     /* only the first slot: the body returned */
    CrashInput inputs[CRASH_INPUTS];
    int thread; /* the kernel's id */
    int signal; /* the signal that killed it, or 0 */
} CrashSlot;

/* The calling thread's slot. Outside crash_box_run(), an unused one. */
extern _Thread_local CrashSlot *crash_slot;

/* How the body of crash_box_run() ended. */
typedef struct CrashReport {
    pid_t process; /* the one that ran the body; it has ended */
    bool returned; /* @status is the body's result, 0..255 */
    int status;
    bool interrupted; /* by SIGINT or SIGTERM, see death.signal */
    NodeId node;      /* whose program died; 0: the simulator */
    CrashCall call;   /* the function that it was in */
    SimTime at;
    uint64_t event;
    CarrierDeath death;
    CrashInput inputs[CRASH_INPUTS]; /* the last ones, oldest first */
    unsigned input_count;
} CrashReport;

/* Makes a box for @threads threads. It has @area_size bytes in which the engine
 * can leave data for its parent. */
CrashBox *crash_box_new(unsigned threads, size_t area_size);
void crash_box_free(CrashBox *box);
void *crash_box_area(CrashBox *box);

/* Runs @body in a forked child and waits for it. The child dies if this process
 * dies, and gets its SIGINT and SIGTERM. A step that uses more than @cpu_limit
 * of CPU time, or sleeps for @wait_limit, hangs; 0: no limit. Call it while the
 * process has only one thread. */
void crash_box_run(CrashBox *box, int (*body)(void *data), void *data,
                   SimTime cpu_limit, SimTime wait_limit, CrashReport *report);

/* For the body: makes the calling thread use slot @number, from 0. The thread
 * of the body itself uses slot 0 from the start. */
void crash_box_thread(CrashBox *box, unsigned number);

/* For the body: ends the process as if the body had returned @status. If the
 * process ends in any other way, it counts as crashed, whatever its exit status
 * is. */
void crash_box_return(int status) G_GNUC_NORETURN;

/* Call these before and after @call of @node's program. For steps, which are
 * frequent, use crash_box_enter() and crash_box_leave(). */
void crash_box_call(CrashCall call, NodeId node);
void crash_box_called(void);
/* Like crash_box_call(), for a program that has an input of @input_size bytes.
 * The call gets the limit of CPU time once more for each MiB. */
void crash_box_call_with(CrashCall call, NodeId node, size_t input_size);

/* The process of @node has died for lack of memory, as @death says. Ends the
 * body in the same way, because the run has no verdict. Outside of a body, it
 * does nothing. */
void crash_box_no_memory(NodeId node, const CarrierDeath *death);

/* Notes that the engine handles event @number at virtual time @at. */
static inline void
crash_box_event(SimTime at, uint64_t number)
{
    crash_slot->at = at;
    crash_slot->event = number;
}

/* Call these before and after a step of the node's program. */
static inline void
crash_box_enter(NodeId node, const Input *input)
{
    CrashSlot *slot = crash_slot;
    CrashInput *note = &slot->inputs[slot->steps++ % CRASH_INPUTS];

    errno = 0; /* for fatal_lacks_memory() */
    note->at = slot->at;
    note->node = node;
    note->kind = input->kind;
    switch (input->kind) {
    case INPUT_MESSAGE:
        note->detail = input->message.link;
        break;
    case INPUT_TIMER:
        note->detail = input->timer.id;
        break;
    case INPUT_SYNCED:
        note->detail = input->synced.token;
        break;
    case INPUT_READ:
        note->detail = input->read.token;
        break;
    default:
        note->detail = 0;
        break;
    }
    __atomic_store_n(&slot->node, node, __ATOMIC_RELEASE);
}

static inline void
crash_box_leave(void)
{
    __atomic_store_n(&crash_slot->node, 0, __ATOMIC_RELEASE);
}

#endif
