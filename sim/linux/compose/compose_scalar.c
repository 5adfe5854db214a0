/* SPDX-License-Identifier: Apache-2.0 */
/* The forms are those of Go's YAML library, and of Go's format %v. */
#include "sim/linux/compose/compose_scalar.h"

#include <glib.h>
#include <inttypes.h>
#include <math.h>
#include <string.h>

/* Returns the text before the match and its groups, or NULL without a match. */
static char **
match(const char *pattern, const char *text)
{
    return g_regex_match_simple(pattern, text, 0, 0)
               ? g_regex_split_simple(pattern, text, 0, 0)
               : NULL;
}

static char *
integer_text(const char *text)
{
    g_auto(GStrv) parts = match("(?i)^([-+]?)(0[xob]?|)([\\da-f]+)$", text);
    const char *mark = parts != NULL ? parts[2] : "";
    unsigned base = strpbrk(mark, "xX")   ? 16
                    : strpbrk(mark, "bB") ? 2
                    : *mark != '\0'       ? 8
                                          : 10;
    uint64_t most = *text == '-' ? 1ull << 63 : UINT64_MAX >> (*text == '+');
    guint64 value;

    return parts != NULL && g_ascii_string_to_unsigned(parts[3], base, 0, most,
                                                       &value, NULL)
               ? g_strdup_printf("%s%" PRIu64, *text == '-' ? "-" : "", value)
               : NULL;
}

/* Prints the fewest digits that give the same number. */
static char *
float_text(const char *text)
{
    double value = g_ascii_strtod(text, NULL);
    char out[32];
    int decimals = -1;

    if (!g_regex_match_simple("^[-+]?(\\.\\d+|\\d+\\.?\\d*)([eE][-+]?\\d+)?$",
                              text, 0, 0) ||
        isinf(value)) {
        return NULL;
    }
    do {
        g_assert(decimals < 16);
        g_snprintf(out, sizeof out, "%.*e", ++decimals, value);
    } while (g_ascii_strtod(out, NULL) != value);
    return fabs(value) < 1e6
               ? g_strdup_printf("%.*g", MAX(decimals + 1, 6), value)
               : g_strdup(out);
}

static char *
date_text(const char *text)
{
    g_auto(GStrv) parts = match(
        "^(\\d{4})-(\\d\\d?)-(\\d\\d?)(?:(?:[Tt](?=.*[-+Z])| +(?!.*[-+Z]))"
        "(\\d\\d?):(\\d\\d?):(\\d\\d?)(?:(\\.\\d{0,8}[1-9])\\d*|\\.\\d+)?"
        "(?:Z|[-+]00:00|([-+]\\d\\d):(\\d\\d))?)?()$",
        text);
    g_autoptr(GDateTime) date = NULL;
    int n[6] = {0};

    for (unsigned i = 0; parts != NULL && i < G_N_ELEMENTS(n); i++) {
        n[i] = (int)g_ascii_strtoll(parts[i + 1], NULL, 10);
    }
    date = g_date_time_new_utc(n[0], n[1], n[2], n[3], n[4], n[5]);
    if (parts == NULL || date == NULL) {
        return NULL;
    }
    return g_strdup_printf("%04d-%02d-%02d %02d:%02d:%02d%s %s%s %s%s", n[0],
                           n[1], n[2], n[3], n[4], n[5], parts[7],
                           *parts[8] ? parts[8] : "+0000", parts[9],
                           *parts[8] ? parts[8] : "UTC", parts[9]);
}

char *
compose_scalar_text(const char *text)
{
    g_auto(GStrv) pieces = g_strsplit(text, "_", *text == '_' ? 1 : -1);
    g_autofree char *number = g_strjoinv("", pieces);

    if (g_regex_match_simple("^(True|TRUE|False|FALSE)$", text, 0, 0)) {
        return g_ascii_strdown(text, -1);
    }
    return integer_text(number) ?: float_text(number) ?: date_text(text);
}
