/* SPDX-License-Identifier: Apache-2.0 */
/* Warns about clients that give up a node before its answer can arrive. Their
 * outages look like a fault of the protocol. Also warns about a Compose file
 * without tests. */
#ifndef SEEDBED_CLIENT_WARNING_H
#define SEEDBED_CLIENT_WARNING_H

#include "sim/run/run.h"

/* Loads the scenario of @options with @sets, which end with NULL, instead of
 * those of @options. Prints these warnings and those of key_warning.h to
 * standard error, each once in a process. @variant is the name of a sweep's
 * variant, or "". @result may be NULL. Delays that faults add are not
 * considered. */
void client_warning_print(const char *verb, const RunOptions *options,
                          char **sets, const char *variant,
                          const RunResult *result);

#endif
