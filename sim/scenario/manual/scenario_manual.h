/* SPDX-License-Identifier: Apache-2.0 */
/* Writes seedbed-scenario(5). */
#ifndef SEEDBED_SCENARIO_MANUAL_H
#define SEEDBED_SCENARIO_MANUAL_H

#include "nodes/config.h"

/* The keys of nodes.config that a program reads. */
typedef struct ScenarioManualSettings {
    const char *program; /* NULL: another page describes the keys */
    const char *about;   /* the first paragraph of its section */
    unsigned count;
    /* Fills in up to @count keys, whose targets are static and hold the
     * defaults. */
    void (*keys)(ConfigKey *keys);
    /* Returns one more sentence about a key, or NULL. May be NULL. */
    const char *(*note)(const char *name);
    const struct ScenarioManualSettings *next; /* another section, or NULL */
} ScenarioManualSettings;

/* Returns the page as roff, with an example for every key, selector and kind of
 * fault. @metrics has four texts for each metric: its name, short name (or ""),
 * unit and meaning. Both lists end with NULL. The caller owns the result. */
char *scenario_manual(const ScenarioManualSettings *const *settings,
                      const char *const *metrics);

#endif
