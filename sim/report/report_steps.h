/* SPDX-License-Identifier: Apache-2.0 */
/* The part of the page in which a cursor moves through the steps of the run.
 * report_steps.js does the work. */
#ifndef SEEDBED_REPORT_STEPS_H
#define SEEDBED_REPORT_STEPS_H

#include "sim/report/report_data.h"

/* Returns false, and appends nothing, if @folder has no TRACE_STEPS_FILE. */
bool report_steps(GString *out, const ReportData *data, const char *folder);

#endif
