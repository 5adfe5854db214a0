/* SPDX-License-Identifier: Apache-2.0 */
/* Translates a Compose file, or a scenario with the key `compose`, into an
 * ordinary scenario. seedbed-compose(7) has the rules. */
#ifndef SEEDBED_COMPOSE_H
#define SEEDBED_COMPOSE_H

#include "sim/scenario/yaml/yaml_tree.h"

/* Translates @tree, which is the file @path, with those of @sets that
 * scenario_source_takes_set(). Reads further files, and variables of the
 * environment. The values of the result have their places in the Compose files.
 * The caller owns it. On an error, returns NULL and sets @error to one line. */
YamlTree *compose_translate(const YamlTree *tree, const char *path,
                            const char *const *sets, unsigned set_count,
                            GError **error);
/* Returns a line for the user about the last translation, or NULL. */
const char *compose_warning(void);

#endif
