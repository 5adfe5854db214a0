/* SPDX-License-Identifier: Apache-2.0 */
/* A long life alone proves nothing: a server may wait for a time-out before it
 * gives up. */
#include "sim/linux/verdicts/command_starts.h"

#include "sim/scenario/scenario_command.h"

#define SETTLE_TIME     SIM_S
#define ERRORS_IN_A_ROW 3u

static SimTime
time_since(SimTime at, SimTime now)
{
    return now - MIN(at, now);
}

static void
succeed(CommandStarts *starts)
{
    *starts = (CommandStarts){.has_worked = true, .errors = starts->errors};
}

static void
add_error(struct CommandErrors *errors, SimTime life, SimTime now)
{
    if (errors->count++ == 0) {
        *errors = (struct CommandErrors){1, now, life, life, false};
    }
    errors->shortest = MIN(errors->shortest, life);
    errors->longest = MAX(errors->longest, life);
}

void
command_starts_begin(CommandStarts *starts, SimTime at)
{
    starts->began = at;
    starts->ready_at = SIM_NEVER;
}

void
command_starts_exit(CommandStarts *starts, const ScenarioCommand *command,
                    bool error, SimTime delay, SimTime now, SimTime fault_at)
{
    SimTime life = time_since(starts->began, now);
    bool disturbed = !scenario_command_gets_ready(command) &&
                     life >= SETTLE_TIME && fault_at > starts->began;

    g_assert(command->restart != 0);
    if (error) {
        add_error(&starts->errors, life, now);
        starts->errors.was_ready |= starts->ready_at != SIM_NEVER;
    } else {
        starts->errors.count = 0;
    }
    if (!error || disturbed ||
        time_since(starts->ready_at, now) >= SETTLE_TIME) {
        succeed(starts);
    } else {
        if (starts->failures++ == 0) {
            starts->failing_since = now;
        }
        starts->failed_at = now;
        starts->longest = MAX(starts->longest, life);
    }
    command_starts_begin(starts, delay != 0 ? now + delay : SIM_NEVER);
}

void
command_starts_stop(CommandStarts *starts, SimTime now)
{
    SimTime enough = starts->failures > 0 ? 2 * starts->longest : SETTLE_TIME;

    if (time_since(starts->began, now) > starts->errors.longest + SETTLE_TIME) {
        starts->errors.count = 0;
    }
    if (time_since(starts->began, now) > enough ||
        time_since(starts->ready_at, now) >= SETTLE_TIME) {
        succeed(starts);
    }
    command_starts_begin(starts, SIM_NEVER);
}

static bool
cannot_start(const CommandStarts *starts, SimTime fault_at)
{
    if (starts->has_worked) {
        /* The next start may succeed if a fault has ended meanwhile. */
        return starts->failures > 1 && starts->failed_at >= fault_at;
    }
    return starts->failures > 1 ||
           (starts->failures == 1 && starts->longest < SETTLE_TIME);
}

/* Faults excuse a server that has been ready. But they would hardly end all its
 * lives at the same age. */
SimTime
command_starts_fail(const CommandStarts *starts, SimTime fault_at)
{
    const struct CommandErrors *errors = &starts->errors;

    if (cannot_start(starts, fault_at)) {
        return starts->failing_since;
    }
    return errors->count >= ERRORS_IN_A_ROW &&
                   errors->shortest >= SETTLE_TIME &&
                   (!errors->was_ready || fault_at == 0 ||
                    errors->longest - errors->shortest < errors->shortest / 8)
               ? errors->since
               : SIM_NEVER;
}
