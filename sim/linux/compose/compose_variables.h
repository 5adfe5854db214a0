/* SPDX-License-Identifier: Apache-2.0 */
/* The variables of Compose files: ${NAME}, and files such as .env. @variables
 * is a map of texts. The environment of this process comes before its
 * items, except those with the tag !override. */
#ifndef SEEDBED_COMPOSE_VARIABLES_H
#define SEEDBED_COMPOSE_VARIABLES_H

#include "sim/linux/compose/compose_tree.h"

/* Returns the value of the variable @name, or NULL if it is not set. */
const char *compose_variables_get(const YamlNode *variables, const char *name);
/* Replaces the variables in all values of @node. */
void compose_variables_replace(Compose *compose, const YamlNode *variables,
                               YamlNode *node);
/* Adds the variables of a file to the map @into. @file is a map with the keys
 * of an item of env_file. */
void compose_variables_read(Compose *compose, const YamlNode *variables,
                            const YamlNode *file, YamlNode *into);

#endif
