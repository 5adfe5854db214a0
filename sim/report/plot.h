/* SPDX-License-Identifier: Apache-2.0 */
/* Draws pictures of a run with gnuplot: roles, latency, rate and charts, each
 * as SVG and PNG. The data are the CSV files in the run folder, which metrics.h
 * and charts.h describe. */
#ifndef SEEDBED_PLOT_H
#define SEEDBED_PLOT_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#define PLOT_ERROR plot_error_quark()

typedef enum PlotError {
    PLOT_ERROR_NO_GNUPLOT, /* gnuplot is not installed */
    PLOT_ERROR_NO_RUN,  /* the folder is no run folder: a mistake of the user */
    PLOT_ERROR_GNUPLOT, /* gnuplot failed; the error has its last line */
} PlotError;

GQuark plot_error_quark(void);

/* Draws all pictures of the run in @folder into this folder, and replaces
 * earlier ones. No picture is ever incomplete. With the same gnuplot, the same
 * files give the same pictures, byte for byte. The scripts are in the folder
 * that the environment variable SEEDBED_PLOTS names, or else the installed
 * ones, or else those of the source tree. On an error, returns false and sets
 * @error. Empty pictures are left out. The names of the others
 * are added to @files, which takes them. */
bool plot_run(const char *folder, GPtrArray *files, GError **error);
/* Like plot_run(), but only as SVG and without charts. */
bool plot_svg(const char *folder, GError **error);

/* Draws why.svg and why.png into @folder, from its files why.csv and
 * faults.csv. The run failed at @failed_at nanoseconds. faults.csv has
 * @fault_count rows. Errors are those of plot_run(). */
bool plot_why(const char *folder, const char *title, uint64_t failed_at,
              unsigned fault_count, GError **error);

#endif
