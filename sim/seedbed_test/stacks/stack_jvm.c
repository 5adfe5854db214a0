/* SPDX-License-Identifier: Apache-2.0 */
/* A class knows its package, and the name of its file without the folder. */
#include "sim/seedbed_test/stacks/stack_jvm.h"

#include <glib.h>

char *
stack_jvm_frames(const char *list)
{
    g_autoptr(GRegex) frame = g_regex_new(
        "(?:([\\w.]+)\\.)?([\\w$]+\\.[^.(/]+)\\(([^:()]+):(\\d+)\\)", 0, 0,
        NULL);
    g_autoptr(GMatchInfo) match = NULL;
    GString *out = g_string_new(NULL);

    for (g_regex_match(frame, list, 0, &match); g_match_info_matches(match);
         g_match_info_next(match, NULL)) {
        g_auto(GStrv) words = g_match_info_fetch_all(match);
        g_autofree char *folder = g_strdelimit(g_strdup(words[1]), ".", '/');
        g_autofree char *file = g_build_filename(folder, words[3], NULL);

        g_string_append_printf(out,
                               *folder ? "%s\t%s\t%s\t(?m)^package %s[;\\s]\n"
                                       : "%s\t%s\t%s\t(?s)^(?!.*package %s)\n",
                               file, words[4], words[2], words[1]);
    }
    return g_string_free(out, FALSE);
}
