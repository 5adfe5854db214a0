/* SPDX-License-Identifier: Apache-2.0 */
/* The goroutine of the signal comes first. */
#include "sim/seedbed_test/stacks/stack_go.h"

#include <glib.h>
#include <string.h>

#define WRITER "net/http.(*persistConn).writeLoop("
/* With -trimpath, only the names of its packages tell the standard library. */
#define STANDARD                                                               \
    "^(bufio|bytes|compress|context|crypto|database|encoding|fmt|html|"        \
    "internal"                                                                 \
    "|io|iter|log|maps|mime|net|os|reflect|runtime|slices|strings|sync|"       \
    "syscall"                                                                  \
    "|testing|text|time)(/|$)"

/* The HTTP client writes in a goroutine of its connection, for which the caller
 * waits. */
static const char *
sender_of(char **goroutines)
{
    const char *writer = strstr(goroutines[0], WRITER);
    g_autofree char *call = NULL;

    if (writer == NULL) {
        return goroutines[0];
    }
    writer += strlen(WRITER);
    call = g_strdup_printf("(*persistConn).roundTrip(%.*s,",
                           (int)strcspn(writer, ")"), writer);
    while (*goroutines != NULL && strstr(*goroutines, call) == NULL) {
        goroutines++;
    }
    return *goroutines ?: "";
}

char *
stack_go_frames(const char *dump)
{
    g_auto(GStrv) parts =
        g_regex_split_simple("^goroutine [1-9]", dump, G_REGEX_MULTILINE, 0);
    g_autoptr(GRegex) frame = g_regex_new(
        "^((?:\\S*/)?[^.\\s]+)\\.(\\S+)\\(.*\\)\n\t(.*):(\\d+)|^\\.\\.\\.",
        G_REGEX_MULTILINE, 0, NULL);
    /* All but the last name that the programmer has chosen. */
    g_autoptr(GRegex) around = g_regex_new(
        "^.*\\.(?!func\\d|\\w+wrap\\d)(?=[\\pL_])|^init\\b|[-.\\[].*", 0, 0,
        NULL);
    g_autoptr(GMatchInfo) match = NULL;
    GString *out = g_string_new(NULL);

    /* The frames that Go leaves out of a deep stack may be the user's. */
    for (g_regex_match(frame, parts[0] && parts[1] ? sender_of(parts + 1) : "",
                       0, &match);
         g_match_info_get_match_count(match) > 1;
         g_match_info_next(match, NULL)) {
        g_auto(GStrv) words = g_match_info_fetch_all(match);
        g_autofree char *name =
            g_regex_replace_literal(around, words[2], -1, 0, "", 0, NULL);

        g_string_append_printf(
            out, "%s\t%s\t%s\t%s\\b%s\\b\n", words[3], words[4], words[2],
            g_regex_match_simple(STANDARD, words[1], 0, 0) ? "-" : "", name);
    }
    return g_string_free(out, FALSE);
}
