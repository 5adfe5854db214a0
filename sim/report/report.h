/* SPDX-License-Identifier: Apache-2.0 */
/* Writes report.html: one page about a run, which any browser can show without
 * other files. It is made only from the files of the run folder. */
#ifndef SEEDBED_REPORT_H
#define SEEDBED_REPORT_H

#include <glib.h>
#include <stdbool.h>

#define REPORT_ERROR report_error_quark()

typedef enum ReportError {
    REPORT_ERROR_NO_RUN, /* the user named a folder that is no run folder */
} ReportError;

GQuark report_error_quark(void);

#define REPORT_FILE "report.html"
/* Every run with Linux programs writes this file, see run_messages.h. */
#define REPORT_MESSAGES_FILE "messages.txt"
/* In the folder of a shrunk run: output.txt of its seed without faults. */
#define REPORT_NO_FAULTS_FILE "output_without_faults.txt"

/* Writes @folder/report.html, which is never incomplete. Missing pictures are
 * drawn first; if gnuplot is missing, the page says so. Whatever the files
 * contain is shown as text. @replay is the command that the page shows for a
 * replay. Takes about a third of a second, mostly for gnuplot. On an error,
 * returns false and one line in @error. */
bool report_write(const char *folder, const char *replay, GError **error);
/* Does the same, and shows the sentences @warnings below the command. The list
 * ends with NULL. The page begins with the HTML @first, which may be NULL. */
bool report_write_warned(const char *folder, const char *replay,
                         const char *const *warnings, const char *first,
                         GError **error);
/* Begins a page without scripts, and leaves its head open. */
void report_begin_static(GString *out, const char *title);
/* Appends the SVG file @name of @folder to a page, as an image that cannot
 * affect the page. Leaves out a file that is unreadable or huge. */
void report_picture(GString *out, const char *folder, const char *name);
/* Returns the name of a scenario for pages. For a Compose file with the usual
 * name, that is its @title, which may be NULL. */
const char *report_name(const char *name, const char *title);

#endif
