/* SPDX-License-Identifier: Apache-2.0 */
/* Computes the lines of the latency picture from operations.csv. Like the
 * points, they place an operation at the time when it began. */
#ifndef SEEDBED_PLOT_LATENCY_H
#define SEEDBED_PLOT_LATENCY_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/node.h"

/* The file that plots/latency.gp reads. */
#define PLOT_LATENCY_FILE "latency.lines.partial"

/* Writes PLOT_LATENCY_FILE into @folder, whose run ended at @end. For each
 * region of clients and each interval, there are rows for the beginning and the
 * end: region, seconds, p50 and p99 in ms, length of the interval in seconds.
 * The caller removes the file. On an error, returns false and sets @error. */
bool plot_latency_write(const char *folder, SimTime end, GError **error);

#endif
