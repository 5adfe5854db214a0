/* SPDX-License-Identifier: Apache-2.0 */
/* A command is text for a shell, or a list of words that needs no shell. Both
 * are kept as one text: a list begins with COMMAND_WORDS_MARK, and the mark
 * also ends each word. The kernel for Linux programs reads this form, too. */
#ifndef SEEDBED_COMMAND_WORDS_H
#define SEEDBED_COMMAND_WORDS_H

#define COMMAND_WORDS_MARK "\x1f"

/* The caller owns all results, which are freed as those of GLib. */

/* Returns the words of @command, or NULL if it is text for a shell. */
char **command_words_split(const char *command);
/* Returns the list of @words, which end with NULL. */
char *command_words_join(char *const *words);
/* Returns @command as a list. Text is split as a shell would do it, but nothing
 * is expanded. Returns NULL if a quote is not closed. */
char *command_words_parse(const char *command);

#endif
