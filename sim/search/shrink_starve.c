/* SPDX-License-Identifier: Apache-2.0 */
/* Bisects the end of a fault starve, and then its beginning. An earlier end
 * keeps the run the same up to there. So the last wait that remains is
 * needed. */
#include "sim/search/shrink_private.h"

/* A kernel learns of a fault only between its steps, which take up to twice
 * this time. */
#define GRAIN (100 * SIM_US)

typedef struct Window {
    const Trial *base;
    unsigned line;
    SimTime from, to;
} Window;

static Trial *
make_window(void *user, G_GNUC_UNUSED unsigned index)
{
    const Window *window = user;
    Trial *trial = trials_one_copy(window->base);
    Fault *fault = &trial->scenario->timed->faults[window->line];

    g_assert(window->from < window->to);
    fault->at = window->from;
    fault->duration = window->to - window->from;
    return trials_one_settle(trial);
}

/* Moves *@edge, an end of @window, towards @limit while the run still fails. */
static void
narrow(Shrink *shrink, Window *window, SimTime *edge, SimTime limit)
{
    SimTime fails = *edge;

    while (MAX(fails, limit) - MIN(fails, limit) >= 2 * GRAIN) {
        *edge = (fails + limit) / 2 / GRAIN * GRAIN;
        if (shrink_try(shrink, window, 1, make_window) >= 0) {
            fails = *edge;
        } else {
            limit = *edge;
        }
    }
    *edge = fails;
}

void
shrink_starve(Shrink *shrink)
{
    for (unsigned i = 0; i < shrink->best->scenario->timed->count; i++) {
        g_autoptr(Trial) base = trials_one_copy(shrink->best);
        const Fault *fault = &base->scenario->timed->faults[i];
        Window window = {base, i, fault->at, shrink->answer.virtual_ns};
        uint64_t events = shrink->start.events;

        if (fault->kind != FAULT_STARVE || fault->ordered != NULL ||
            fault->at >= window.to) {
            continue;
        }
        if (fault->duration != 0) {
            window.to = MIN(window.to, fault->at + fault->duration);
        }
        shrink->progress.step = "waits of threads";
        /* Without its waits, a run may have more events. */
        shrink->start.events = UINT64_MAX;
        narrow(shrink, &window, &window.to, window.from);
        narrow(shrink, &window, &window.from, window.to);
        shrink->start.events = MAX(events, shrink->answer.events);
    }
}
