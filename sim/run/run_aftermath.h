/* SPDX-License-Identifier: Apache-2.0 */
/* The checks of expect.back_within that follow a run, and change no digest.
 * They work on a world whose faults have ended. */
#ifndef SEEDBED_RUN_AFTERMATH_H
#define SEEDBED_RUN_AFTERMATH_H

#include "sim/engine/exchange_log.h"
#include "sim/engine/world_visit.h"
#include "sim/run/commands/host_files.h"
#include "sim/run/run_interrupt.h"
#include "sim/run/run_observer_private.h"

/* Like world_visit_next(). It also returns NULL after an interrupt. */
static inline const Record *
run_aftermath_next(RunObserver *observer, WorldVisit *visit, SimTime until)
{
    const Record *record;

    observer->went_on = true;
    observer->interrupted |= run_interrupt_signal != 0;
    record = observer->interrupted ? NULL : world_visit_next(visit, until);
    if (record != NULL) {
        host_files_observe(observer->host_files, record);
    }
    return record;
}

static inline void
run_aftermath_wait(RunObserver *observer, World *world, SimTime time)
{
    g_autoptr(WorldVisit) visit = world_visit_watch(world);
    SimTime until = world_visit_now(world) + time + 1;

    while (run_aftermath_next(observer, visit, until) != NULL) {
    }
    if (!observer->interrupted) {
        world_visit_pass(world, until);
    }
}

/* Reports that @host stays broken. @peer may be 0. */
static inline void
run_aftermath_blame(RunObserver *observer, NodeId host, NodeId peer)
{
    checks_violate(observer->checks, "service-works", host,
                   "%s stays broken after the faults%s%s; expect.back_within "
                   "sets the time to recover",
                   exchange_log_host(observer->scenario, host),
                   peer != 0 ? ", when it calls " : "",
                   peer != 0 ? exchange_log_host(observer->scenario, peer)
                             : "");
}

/* Reports a worker that only a restart brings back. */
void run_workers_check(RunObserver *observer, World *world);

typedef struct Reruns Reruns;

/* Reruns the tests, without a restart. Returns NULL if they show recovery. */
Reruns *run_reruns_begin(RunObserver *observer, World *world);
/* Reports tests that only a restart cures, and frees @self. */
void run_reruns_end(Reruns *self);

#endif
