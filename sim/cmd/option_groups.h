/* SPDX-License-Identifier: Apache-2.0 */
/* Groups the options in the help of a verb by task. */
#ifndef SEEDBED_OPTION_GROUPS_H
#define SEEDBED_OPTION_GROUPS_H

#include <stdbool.h>

/* Prints GLib's @help to standard output, with a heading for each task. */
void option_groups_print(const char *help, bool services_first);

#endif
