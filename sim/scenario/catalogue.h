/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the scenarios that come with the program: in ./tests/scenarios of a
 * checkout, and in the folder of `make install`. */
#ifndef SEEDBED_CATALOGUE_H
#define SEEDBED_CATALOGUE_H

#include <glib.h>
#include <stdbool.h>

#include "sim/scenario/yaml/yaml_tree.h"

#define CATALOGUE_CANARY "canary" /* the scenario that must fail */

typedef struct CatalogueEntry {
    char *name; /* "raft-partition" */
    char *path;
} CatalogueEntry;

/* Returns all scenarios by name, as an array of CatalogueEntry; release it with
 * g_array_unref(). The folders are that of the environment variable
 * SEEDBED_SCENARIOS, tests/scenarios, that of the installation, and that of the
 * checkout if the program is not installed. If several have the same name, the
 * first one counts. */
GArray *catalogue_scenarios(void);
/* Returns true if the scenario @name only tests Seedbed itself: it comes with
 * Seedbed, and its name or @title calls it a tour or a test of costs. */
bool catalogue_is_self_test(const char *name, const char *title);
/* Returns the path of the scenario that the user called @name. A path is
 * returned unchanged. A word without '/' and ".yaml" is the name of a scenario,
 * and so are "linux/WORD" and "platform/WORD" unless they are files. If there
 * is no such scenario, returns @name itself. The caller owns the result. */
char *catalogue_find(const char *name);
/* Like catalogue_find() for a word, but ignores ./tests/scenarios, where a
 * user's project may have its own scenario of this name. */
char *catalogue_find_shipped(const char *name);
/* Returns true if @path is one of the scenarios of the installation. */
bool catalogue_is_installed(const char *path);
/* Like yaml_tree_load(), for a scenario. If @path is an unknown name, @error
 * says which scenario the user may have meant, or how to list them. */
YamlTree *catalogue_load(const char *path, GError **error);

#endif
