/* SPDX-License-Identifier: Apache-2.0 */
/* Writes commands that users can copy into a shell. */
#ifndef SEEDBED_SHELL_WORD_H
#define SEEDBED_SHELL_WORD_H

#include <glib.h>

/* Returns a new command that has only @program, in quotes if a shell needs
 * them. The caller owns it. */
GString *shell_word_begin(const char *program);
/* Appends a space and @word, in quotes if a shell needs them. */
void shell_word(GString *command, const char *word);
/* Returns the command that replays the run folder @out. It begins with the name
 * by which this program was called. The caller owns it. */
char *shell_word_replay(const char *out);
/* The same with another @verb. */
char *shell_word_command(const char *verb, const char *out);
/* Like shell_word_replay(), but with absolute paths, so that it works in any
 * folder. */
char *shell_word_replay_anywhere(const char *out);

#endif
