/* SPDX-License-Identifier: Apache-2.0 */
/* Adds quotes only to words that need them, because commands are easier to read
 * without. */
#include "sim/util/shell_word.h"

#include <stdbool.h>
#include <string.h>

#define PLAIN                                                                  \
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./,:+@%"

void
shell_word(GString *command, const char *word)
{
    g_autofree char *quoted = g_shell_quote(word);
    bool plain = word[0] != '\0' && strspn(word, PLAIN) == strlen(word);

    g_string_append_printf(command, " %s", plain ? word : quoted);
}

char *
shell_word_replay(const char *out)
{
    return shell_word_command("replay", out);
}

char *
shell_word_command(const char *verb, const char *out)
{
    GString *text = g_string_new(program_invocation_name);

    shell_word(text, verb);
    shell_word(text, out);
    return g_string_free(text, FALSE);
}

/* A name without a slash is found through PATH, so it stays as it is. */
char *
shell_word_replay_anywhere(const char *out)
{
    const char *name = program_invocation_name;
    g_autofree char *program = strchr(name, '/') != NULL
                                   ? g_canonicalize_filename(name, NULL)
                                   : g_strdup(name);
    g_autofree char *folder = g_canonicalize_filename(out, NULL);
    GString *text = g_string_new(NULL);

    shell_word(text, program);
    g_string_append(text, " replay");
    shell_word(text, folder);
    g_string_erase(text, 0, 1); /* the leading space */
    return g_string_free(text, FALSE);
}
