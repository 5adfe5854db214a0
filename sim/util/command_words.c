/* SPDX-License-Identifier: Apache-2.0 */
/* Converts between a list of words and its form as one text. */
#include "sim/util/command_words.h"

#include <glib.h>
#include <string.h>

char **
command_words_split(const char *command)
{
    char **words;

    if (!g_str_has_prefix(command, COMMAND_WORDS_MARK)) {
        return NULL;
    }
    words = g_strsplit(command + 1, COMMAND_WORDS_MARK, -1);
    if (words[0] != NULL) {
        char **after_last = &words[g_strv_length(words) - 1];

        g_clear_pointer(after_last, g_free);
    }
    return words;
}

char *
command_words_join(char *const *words)
{
    GString *text = g_string_new(COMMAND_WORDS_MARK);

    for (; *words != NULL; words++) {
        g_string_append(g_string_append(text, *words), COMMAND_WORDS_MARK);
    }
    return g_string_free(text, FALSE);
}

char *
command_words_parse(const char *command)
{
    g_auto(GStrv) words = NULL;

    if (g_str_has_prefix(command, COMMAND_WORDS_MARK)) {
        return g_strdup(command);
    }
    if (command[strspn(command, " \t\n")] == '\0') {
        return g_strdup(COMMAND_WORDS_MARK);
    }
    return g_shell_parse_argv(command, NULL, &words, NULL)
               ? command_words_join(words)
               : NULL;
}
