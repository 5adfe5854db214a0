/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the texts of a RunStall, for runs and for sweeps. */
#ifndef SEEDBED_STALL_OUTPUT_H
#define SEEDBED_STALL_OUTPUT_H

#include <stdio.h>

#include "sim/util/json_text.h"

void stall_output_print(FILE *stream, int indent, const char *lines);
/* Adds the member `stall` to an open object, unless @lines is "". */
void stall_output_json(JsonBuilder *json, const char *cause, const char *lines);

#endif
