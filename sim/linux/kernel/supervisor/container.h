/* SPDX-License-Identifier: Apache-2.0 */
/* Applies the options of a container engine to new processes. */
#ifndef SEEDBED_CONTAINER_H
#define SEEDBED_CONTAINER_H

#include "sim/linux/kernel/base/thread.h"

/* Gives the current thread, the first of a process, the node's limits and
 * capabilities. */
void container_enter(void);
/* With the setting "namespaces", makes new ones for the next start. */
void container_renew(void);
/* Sets the node's sysctls. Call it in the first thread of the command. */
void container_set_sysctls(void);
/* Gives the current thread the user of @hook, a setting such as "pre_stop".
 * Returns the hook's command. */
const char *container_enter_hook(const char *hook);

#endif
