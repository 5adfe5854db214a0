/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a PROBE_LOG, for the log of a live node and for traces. */
#ifndef SEEDBED_LOG_LINE_H
#define SEEDBED_LOG_LINE_H

#include <glib.h>

#include "nodes/effects.h"
#include "nodes/probes.h"

/* A missing or unknown level counts as PROBE_LOG_INFO. */
static inline ProbeLog
log_line_level(const Effect *probe)
{
    return probe->probe.count > 0 && probe->probe.values[0] <= PROBE_LOG_AUDIT
               ? (ProbeLog)probe->probe.values[0]
               : PROBE_LOG_INFO;
}

static inline const char *
log_line_level_name(ProbeLog level)
{
    static const char *const names[] = {"info", "warning", "error", "audit"};

    return names[level];
}

/* Returns the payload as one line of UTF-8. The caller frees it. */
static inline char *
log_line_text(const Effect *probe)
{
    Slice bytes = probe->part_count > 0 ? probe->parts[0] : slice_text("");
    GString *text = g_string_new(NULL);
    size_t at = 0;

    while (at < bytes.size && text->len < PROBE_LOG_SIZE) {
        gunichar c = g_utf8_get_char_validated((const char *)bytes.data + at,
                                               (gssize)(bytes.size - at));

        if (!g_unichar_validate(c) || g_unichar_iscntrl(c) || c == '\\') {
            g_string_append_printf(text, "\\x%02x", bytes.data[at++]);
        } else {
            g_string_append_unichar(text, c);
            at += (size_t)g_unichar_to_utf8(c, NULL);
        }
    }
    g_string_append(text, at < bytes.size ? "..." : "");
    return g_string_free(text, FALSE);
}

#endif
