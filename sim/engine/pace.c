/* SPDX-License-Identifier: Apache-2.0 */
/* The longer one mode wins, the rarer are the trials of the other. In the end
 * they take 1 % of the time. */
#include "sim/engine/pace.h"

#include <glib.h>
#include <time.h>

#define TRIAL    (5 * SIM_MS)
#define HOLD_MIN (16 * SIM_MS)
#define HOLD_MAX (512 * SIM_MS)
/* Cheaper events get no trial. Threads cannot win with them, and the first
 * thread makes malloc() and reference counts slower for the rest of the run. */
#define COSTLY_NS 6000u
/* Hand-offs and starts of processes make even cheap steps take longer. */
#define COSTLY_PROCESS_NS 15000u

static void decide(Pace *pace, SimTime cost);

bool
pace_wants_workers(Pace *pace, uint64_t events)
{
    SimTime now = pace->read(false);

    if (now - pace->began < (pace->trial ? TRIAL : pace->hold) ||
        events == pace->began_events) {
        return pace->parallel;
    }
    if (!pace->costly) {
        /* Only real time includes the work of other processes. */
        SimTime work = pace->read(!pace->processes) - pace->first_work;
        SimTime least = pace->processes ? COSTLY_PROCESS_NS : COSTLY_NS;

        /* The first events of every run are slow, because memory is new. */
        pace->costly = work >= HOLD_MIN / 2 + events * least;
    }
    if (pace->costly) {
        decide(pace, (now - pace->began) / (events - pace->began_events));
    }
    pace->began = now;
    pace->began_events = events;
    return pace->parallel;
}

/* Chooses the next mode. @cost is the mean time per event in the last
 * interval. */
static void
decide(Pace *pace, SimTime cost)
{
    if (pace->parallel) {
        cost += cost / 8; /* a small gain is not worth more cores */
    }
    if (!pace->trial) {
        pace->best = cost;
        pace->parallel = !pace->parallel;
    } else if (cost < pace->best) {
        pace->hold = HOLD_MIN;
    } else {
        pace->hold = MIN(2 * pace->hold, HOLD_MAX);
        pace->parallel = !pace->parallel;
    }
    pace->trial = !pace->trial;
}

SimTime
pace_clock(bool cpu)
{
    struct timespec now;

    clock_gettime(cpu ? CLOCK_THREAD_CPUTIME_ID : CLOCK_MONOTONIC, &now);
    return (SimTime)now.tv_sec * SIM_S + (SimTime)now.tv_nsec;
}

void
pace_init(Pace *pace, PaceClock read, bool processes)
{
    *pace = (Pace){.read = read,
                   .processes = processes,
                   .hold = HOLD_MIN,
                   .began = read(false),
                   .first_work = read(!processes)};
}
