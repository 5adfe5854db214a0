/* SPDX-License-Identifier: Apache-2.0 */
/* Adds the names of groups to the text of a fault. */
#ifndef SEEDBED_FAULT_NAMES_H
#define SEEDBED_FAULT_NAMES_H

#include "sim/companion/trace_words.h"

/* Returns @text of a FACT_FAULT with a selector after each series of hosts of a
 * named group: "partition n1 (head) | n2 n4 (storage:1, storage:3)". The caller
 * owns it. */
char *fault_names_add(TraceGroups groups, const char *text);

#endif
