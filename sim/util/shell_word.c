/* SPDX-License-Identifier: Apache-2.0 */
/* Adds quotes only to words that need them, because commands are easier to read
 * without. */
#include "sim/util/shell_word.h"

#include <stdbool.h>
#include <string.h>

#define PLAIN                                                                  \
    "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_=./,:+@%"

static bool
is_plain(const char *word)
{
    return word[0] != '\0' && strspn(word, PLAIN) == strlen(word);
}

void
shell_word(GString *command, const char *word)
{
    g_autofree char *quoted = g_shell_quote(word);

    g_string_append_printf(command, " %s", is_plain(word) ? word : quoted);
}

/* A first word with "=" may look like an assignment. */
GString *
shell_word_begin(const char *program)
{
    g_autofree char *quoted = g_shell_quote(program);

    return g_string_new(
        is_plain(program) && strchr(program, '=') == NULL ? program : quoted);
}

char *
shell_word_replay(const char *out)
{
    return shell_word_command("replay", out);
}

char *
shell_word_command(const char *verb, const char *out)
{
    GString *text = shell_word_begin(program_invocation_name);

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
    GString *text = shell_word_begin(program);

    g_string_append(text, " replay");
    shell_word(text, folder);
    return g_string_free(text, FALSE);
}
