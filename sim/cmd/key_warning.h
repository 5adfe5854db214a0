/* SPDX-License-Identifier: Apache-2.0 */
/* Warns about keys for network, disk and CPU that cannot take effect, but leave
 * no part of the test undone. Also warns about a Compose file without tests. */
#ifndef SEEDBED_KEY_WARNING_H
#define SEEDBED_KEY_WARNING_H

#include "sim/run/run.h"

/* Loads the scenario of @options with @sets, which end with NULL, instead of
 * those of @options. Prints each warning to standard error, once in a process.
 * @variant is the name of a sweep's variant, or "". @result may be NULL. */
void key_warning_print(const char *verb, const RunOptions *options, char **sets,
                       const char *variant, const RunResult *result);

#endif
