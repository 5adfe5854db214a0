/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the facts that nodes state. */
#ifndef SEEDBED_TRACE_PROBE_H
#define SEEDBED_TRACE_PROBE_H

#include "sim/trace/trace_line.h"

/* Appends the line of a PROBE effect of cell @self. */
void trace_probe_print(TraceLine *line, const Effect *effect, NodeId self);
/* If the fact has CompanionProbe.says, appends its words and returns its name.
 * Otherwise returns NULL. */
const char *trace_probe_says(GString *out, const Effect *effect);

#endif
