/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the lines of a plan and of a scenario's faults.timed, and checks which
 * keys each kind of fault has. */
#ifndef SEEDBED_PLAN_READ_H
#define SEEDBED_PLAN_READ_H

#include "sim/scenario/scenario_read.h"

#define PLAN_LINES_MAX 100000u

/* Appends the faults of @list to @plan and sorts it. The reader's path must be
 * that of the list, with a dot at the end. */
bool plan_read_list(ScenarioReader *reader, const YamlNode *list, Plan *plan);
/* Reads one line into @fault, which must be empty. The caller clears it, also
 * after an error. */
bool plan_read_fault(ScenarioReader *reader, const YamlNode *node,
                     Fault *fault);
/* Returns false if @node, a fault or a random entry, has keys that don't belong
 * to its kind. If it has no kind, it is not checked. */
bool plan_read_takes(ScenarioReader *reader, const YamlNode *node);
/* Returns false if a fault of @kind cannot have @key. It may have been read all
 * the same, if the seed chose the kind. */
bool plan_read_fits(FaultKind kind, const char *key);
/* Returns false if @node, which was already read, lacks a key that @kind
 * needs. */
bool plan_read_check(ScenarioReader *reader, const YamlNode *node,
                     FaultKind kind, bool random);
/* Returns false if @kind has cycles, and the amounts that were read from @node
 * don't fit into @period. */
bool plan_read_cycle(ScenarioReader *reader, const YamlNode *node,
                     FaultKind kind, int64_t amount_min, int64_t amount_max,
                     SimTime period);
/* With this amount, clock-drift stops the clocks, also those of a client. */
#define PLAN_READ_STILL ((int64_t)-1000000000)

/* Returns true if the amount of @kind has the default FAULT_STOP_TIME. */
static inline bool
plan_read_stops(FaultKind kind)
{
    return fault_kind_is(kind, FAULT_STOPS) || kind == FAULT_UPGRADE;
}

#endif
