/* SPDX-License-Identifier: Apache-2.0 */
/* The longer one way wins, the rarer are the trials of the other. In the end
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
        SimTime cpu = pace->read(true) - pace->first_cpu;

        /* The first events of every run are slow, because memory is new. */
        pace->costly = cpu >= HOLD_MIN / 2 + events * COSTLY_NS;
    }
    if (pace->costly) {
        decide(pace, (now - pace->began) / (events - pace->began_events));
    }
    pace->began = now;
    pace->began_events = events;
    return pace->parallel;
}

/* A stretch has ended in which an event took @cost. */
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

SimTime
pace_real_clock(bool cpu)
{
    (void)cpu;
    return pace_clock(false);
}

void
pace_init(Pace *pace, PaceClock read)
{
    *pace = (Pace){.read = read,
                   .hold = HOLD_MIN,
                   .began = read(false),
                   .first_cpu = read(true)};
}
