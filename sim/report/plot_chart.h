/* SPDX-License-Identifier: Apache-2.0 */
/* Draws a chart with gnuplot. */
#ifndef SEEDBED_PLOT_CHART_H
#define SEEDBED_PLOT_CHART_H

#include "sim/report/chart_layout.h"

/* Draws @layout as the file @name.@format in @folder. Errors are those of
 * plot_run(). */
bool plot_chart(const char *folder, const char *name, const char *format,
                const char *title, const ChartLayout *layout, GError **error);

#endif
