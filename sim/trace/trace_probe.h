/* SPDX-License-Identifier: Apache-2.0 */
/* Describes the facts that nodes state. */
#ifndef SEEDBED_TRACE_PROBE_H
#define SEEDBED_TRACE_PROBE_H

#include "sim/trace/trace_line.h"

/* Appends the line of a PROBE effect of cell @self. */
void trace_probe_print(TraceLine *line, const Effect *effect, NodeId self);
/* Returns the name of probe @id, or NULL if it has none. Sets *@values to the
 * names of its values, with blanks between them. */
const char *trace_probe_name(uint32_t id, const char **values);
/* If the fact has CompanionProbe.says, appends its words and returns its name.
 * Otherwise returns NULL. */
const char *trace_probe_says(GString *out, const Effect *effect);

#endif
