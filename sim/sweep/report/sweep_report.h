/* SPDX-License-Identifier: Apache-2.0 */
/* Writes one page about a sweep, for a design review. It has no script and
 * loads no other file. It is made only from the sweep's folder, and whatever
 * that contains is shown as text. */
#ifndef SEEDBED_SWEEP_REPORT_H
#define SEEDBED_SWEEP_REPORT_H

#include <glib.h>
#include <stdbool.h>

/* Writes the page about the sweep in @folder to the file @path. @metrics end
 * with NULL; if it is NULL, the page has those of sweep_choice_new(). If
 * gnuplot cannot draw the pictures, the page says so. On an error, returns
 * false and sets @error: G_FILE_ERROR if a file cannot be written. */
bool sweep_report_write(const char *folder, char **metrics, const char *path,
                        GError **error);

#endif
