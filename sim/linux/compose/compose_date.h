/* SPDX-License-Identifier: Apache-2.0 */
/* Chooses a date on which the certificates of a project are valid. */
#ifndef SEEDBED_COMPOSE_DATE_H
#define SEEDBED_COMPOSE_DATE_H

#include "sim/linux/compose/compose_tree.h"

/* Sets the key `date` of @scenario, if a certificate among the mounted files
 * is newer than the default. */
void compose_date_choose(Compose *compose, YamlNode *scenario);

#endif
