/* SPDX-License-Identifier: Apache-2.0 */
/* Finds keys of `config` that no script reads, such as misspelt ones. */
#ifndef SEEDBED_SCRIPT_SETTINGS_H
#define SEEDBED_SCRIPT_SETTINGS_H

#include "sim/checks/checks.h"

/* Tells checks_lack() of each such key in the scenario of @checks. */
void script_settings_find_unread(Checks *checks);

#endif
