/* SPDX-License-Identifier: Apache-2.0 */
/* Gets the YAML of a scenario from a file, which may be a Compose file. After
 * an error, the functions return NULL and set @error to one line. */
#ifndef SEEDBED_SCENARIO_SOURCE_H
#define SEEDBED_SCENARIO_SOURCE_H

#include "sim/scenario/yaml/yaml_tree.h"

/* Returns the scenario of @path with all @sets. The caller owns it. */
YamlTree *scenario_source_tree(const char *path, const char *const *sets,
                               unsigned set_count, GError **error);
/* Returns a text for scenario_parse(), which needs the same @sets: the file
 * itself, or its translation. @sets may be NULL. The caller owns the text. */
char *scenario_source_text(const char *path, char **sets, size_t *size,
                           GError **error);

#endif
