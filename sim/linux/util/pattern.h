/* SPDX-License-Identifier: Apache-2.0 */
/* Constant regular expressions for bytes, each compiled once. */
#ifndef SEEDBED_PATTERN_H
#define SEEDBED_PATTERN_H

#include <glib.h>
#include <stdbool.h>

/* The result lives as long as the process. */
static inline const GRegex *
pattern_of(const char *pattern)
{
    static GData *compiled;
    GRegex *regex = g_datalist_get_data(&compiled, pattern);

    if (regex == NULL) {
        regex = g_regex_new(pattern, G_REGEX_RAW, 0, NULL);
        g_assert(regex != NULL);
        g_datalist_set_data(&compiled, pattern, regex);
    }
    return regex;
}

static inline bool
pattern_matches(const char *pattern, const char *text)
{
    return g_regex_match(pattern_of(pattern), text, 0, NULL);
}

#endif
