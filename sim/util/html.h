/* SPDX-License-Identifier: Apache-2.0 */
/* Writes text into HTML and SVG, with everything escaped that is not text.
 * Secrets are masked (mask.h). */
#ifndef SEEDBED_HTML_H
#define SEEDBED_HTML_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

/* Appends @text with &, <, >, quotes and control characters escaped. The result
 * is valid as content and in quoted attributes. Bytes that are not UTF-8 become
 * U+FFFD. */
void html_text(GString *out, const char *text);
void html_text_size(GString *out, const char *text, size_t size);
/* Appends the formatted text, escaped as a whole. */
void html_printf(GString *out, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Appends @format, which is markup, with its arguments escaped. GLib does not
 * support "*" as a width or precision here. */
void html_markup(GString *out, const char *format, ...) G_GNUC_PRINTF(2, 3);
/* Appends "5.234 s". With @exact, it has all nine decimals. */
void html_time(GString *out, uint64_t ns, bool exact);
/* Appends "12,345". */
void html_count(GString *out, uint64_t value);
/* Appends "14.2 ms", with three digits, in the largest unit that fits. */
void html_duration(GString *out, uint64_t ns);

#endif
