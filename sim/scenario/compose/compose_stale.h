/* SPDX-License-Identifier: Apache-2.0 */
/* In a run all files have one date, so make would test an old build. */
#ifndef SEEDBED_COMPOSE_STALE_H
#define SEEDBED_COMPOSE_STALE_H

#include "sim/scenario/compose/compose_tree.h"

/* Returns the list of words @command. If sources below @folder are newer than
 * a file that was built there, the result touches them first. */
const YamlNode *compose_stale_touch(Compose *compose, const char *folder,
                                    const YamlNode *command);

#endif
