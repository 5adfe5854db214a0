/* SPDX-License-Identifier: Apache-2.0 */
/* A chart in the report. */
#ifndef SEEDBED_REPORT_CHART_H
#define SEEDBED_REPORT_CHART_H

#include "sim/report/report_data.h"

/* Appends the heading and the drawing of the chart that begins at row @first of
 * data->charts. */
void report_chart(GString *out, const ReportData *data, unsigned first);

#endif
