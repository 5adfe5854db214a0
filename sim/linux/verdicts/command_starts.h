/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a server that cannot start from one that exits now and then. The key
 * `restart` allows only the second. */
#ifndef SEEDBED_COMMAND_STARTS_H
#define SEEDBED_COMMAND_STARTS_H

#include "sim/scenario/scenario.h"

/* All zero before the first start. */
typedef struct CommandStarts {
    SimTime began, ready_at; /* of the current start; SIM_NEVER: none */
    bool has_worked;         /* some start has succeeded */
    unsigned failures;       /* starts that have failed since then */
    SimTime failing_since, failed_at; /* the first and the last failure */
    SimTime longest;                  /* of the failed starts */
    /* The starts since the last one that ended well or outlived the others.
     * They count whatever they printed, and whatever faults there were. */
    struct CommandErrors {
        unsigned count;
        SimTime since, shortest, longest;
        bool was_ready;
    } errors;
} CommandStarts;

void command_starts_begin(CommandStarts *starts, SimTime at);
/* Notes that @command has ended by itself, and starts again after @delay unless
 * that is 0. A fault last began or ended at @fault_at. */
void command_starts_exit(CommandStarts *starts, const ScenarioCommand *command,
                         bool error, SimTime delay, SimTime now,
                         SimTime fault_at);
/* Notes that a fault or the end of the run stops the program. */
void command_starts_stop(CommandStarts *starts, SimTime now);
/* Returns since when the program fails at every start, or SIM_NEVER. */
SimTime command_starts_fail(const CommandStarts *starts, SimTime fault_at);

#endif
