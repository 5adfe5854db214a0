/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses whether the engine handles events with one worker or with
 * several. Both give the same records, so real time may decide: the
 * faster mode runs, and now and then the other one gets a short trial. */
#ifndef SEEDBED_PACE_H
#define SEEDBED_PACE_H

#include "nodes/node.h"

/* Returns nanoseconds: of real time, or with @cpu of this thread's CPU time. */
typedef SimTime (*PaceClock)(bool cpu);

/* An interval is the time between two decisions. */
typedef struct Pace {
    PaceClock read;
    bool processes;
    bool parallel; /* this interval uses several workers */
    bool trial;    /* the other mode has been faster so far */
    bool costly;   /* events are costly enough for threads */
    SimTime hold;  /* the length of an interval between trials */
    SimTime began;
    uint64_t began_events;
    SimTime first_work;
    SimTime best; /* time per event before the trial */
} Pace;

SimTime pace_clock(bool cpu);
/* With @processes, nodes run in processes of their own. */
void pace_init(Pace *pace, PaceClock read, bool processes);
/* Returns true if the next events should run on several workers. @events have
 * been handled since pace_init(). Reads the clock. */
bool pace_wants_workers(Pace *pace, uint64_t events);

#endif
