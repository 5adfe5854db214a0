/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of a command that stand for options of a container engine. */
#ifndef SEEDBED_SCENARIO_CONTAINER_H
#define SEEDBED_SCENARIO_CONTAINER_H

#include "sim/scenario/scenario.h"

/* The time that Docker gives a container to stop. */
#define SCENARIO_CONTAINER_GRACE (10 * SIM_S)
/* The resource of the limit `pids`. The others are those of setrlimit(). */
#define SCENARIO_CONTAINER_PIDS 16

typedef struct ScenarioLimit {
    int resource; /* -1: the line is wrong */
    uint64_t soft, hard;
} ScenarioLimit;

typedef struct ScenarioPrivileges {
    uint64_t capabilities; /* bit n is capability n */
    bool no_new;
    char wrong[48]; /* an unknown word, or "" */
} ScenarioPrivileges;

/* Returns the signal that has this @name or number, or 0 if there is none. */
unsigned scenario_container_signal(const char *name);
/* Parses a line of ScenarioCommand.limits. */
ScenarioLimit scenario_container_limit(const char *line);
ScenarioPrivileges
scenario_container_privileges(const ScenarioCommand *command);
/* Returns NULL, or a message about *@key that the caller frees. */
char *scenario_container_check(const ScenarioCommand *command,
                               const char **key);
/* Frees the values of these keys. */
void scenario_container_clear(ScenarioCommand *command);

#endif
