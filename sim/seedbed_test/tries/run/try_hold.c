/* SPDX-License-Identifier: Apache-2.0 */
/* If the application needs the process of a test, that test's time-out runs
 * whenever the application does. So the host gets a moment of each wait, and is
 * frozen for the rest. Only the long wait takes the risk. */
#include "sim/seedbed_test/tries/run/try_hold.h"

#include "sim/linux/containers/world_sender.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/seedbed_test/tries/run/try_tables.h"

#define FIRST_MOMENT (500 * SIM_MS)
#define NEXT_MOMENT  (100 * SIM_MS)

/* The long wait reads the state before Mocha, Jest and slower runners give
 * up. */
static const SimTime readings[] = {1500 * SIM_MS, 4500 * SIM_MS, 25 * SIM_S};

static void
let_run(TryWatch *watch, bool runs)
{
    watch->runs = runs && watch->look->gate.host != 0;
    world_visit_hold_all_but(watch->world,
                             watch->runs ? watch->look->gate.host : 0);
}

void
try_hold_tests(TryWatch *watch, TapOrderKind kind)
{
    TryGate gate = watch->look->gate;
    TapOrder order = {kind, gate.tap, 0, gate.timed, gate.alone};

    g_assert(kind != TAP_RESEND);
    watch->held = kind;
    if (watch->held != TAP_RELEASE && gate.tap == 0) {
        order.caller = -1;
    } else if (kind == TAP_HOLD_ANSWER && watch->asked != NULL) {
        order.caller = (int32_t)watch->asked->from.process;
    }
    if (gate.host != 0) {
        world_sender_order(watch->world, gate.host, order, slice_text(""));
    }
    if (watch->held != TAP_RELEASE) {
        let_run(watch, true);
    } else {
        world_visit_hold_clients(watch->world, false);
    }
}

static bool
has_moved(void *watch)
{
    return ((TryWatch *)watch)->seen->moved;
}

/* The tests need a moment to show that they have moved on. */
static void
keep_state(TryWatch *watch)
{
    TryState *state = try_hold_read(watch);

    let_run(watch, true);
    try_watch_until(watch, watch->now + NEXT_MOMENT, has_moved, watch);
    watch->last_state = has_moved(watch) ? watch->last_state : state;
}

void
try_hold_wait(TryWatch *watch, SimTime until)
{
    if (!watch->look->gate.timed || watch->suspended) {
        try_watch_until(watch, until, NULL, NULL);
        return;
    }
    let_run(watch, true);
    if (!try_look_does(watch->look, TRY_HOUR)) {
        SimTime moment = watch->moments++ == 0 ? FIRST_MOMENT : NEXT_MOMENT;

        try_watch_until(watch, MIN(until, watch->now + moment), NULL, NULL);
        let_run(watch, false);
        try_watch_until(watch, until, NULL, NULL);
        return;
    }
    for (size_t i = 0; i < G_N_ELEMENTS(readings); i++) {
        SimTime at = watch->now + readings[i] - watch->ran;

        if (readings[i] > watch->ran && at < until) {
            try_watch_until(watch, at, has_moved, watch);
            keep_state(watch);
        }
    }
    try_watch_until(watch, until, has_moved, watch);
}

void
try_hold_suspend(TryWatch *watch, bool suspended)
{
    if (suspended && watch->look->gate.timed) {
        keep_state(watch);
    }
    watch->suspended = suspended;
    world_visit_suspend(watch->world, suspended);
}

void
try_hold_send(TryWatch *watch, Slice bytes)
{
    if (watch->asked->from.tap != 0) {
        let_run(watch, true);
        world_sender_order(watch->world, watch->asked->caller,
                           (TapOrder){.kind = TAP_RESEND}, bytes);
    } else if (bytes.size > 0) {
        world_sender_send(watch->world, watch->asked, bytes);
    }
}

TryState *
try_hold_read(TryWatch *watch)
{
    TryState *state;

    if (has_moved(watch)) {
        return watch->last_state;
    }
    if (watch->look->gate.host != 0) {
        let_run(watch, false);
    }
    state = try_tables_read(
        watch->arena, watch->world, watch->scenario, watch->known,
        watch->look->gate.files ? watch->look->gate.host : 0, watch->accepted);
    watch->now = MAX(watch->now, world_visit_now(watch->world));
    if (watch->look->gate.host != 0) {
        let_run(watch, !watch->look->gate.timed);
    }
    return state;
}
