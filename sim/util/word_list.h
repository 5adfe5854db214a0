/* SPDX-License-Identifier: Apache-2.0 */
/* Lists of words with a space between them. */
#ifndef SEEDBED_WORD_LIST_H
#define SEEDBED_WORD_LIST_H

#include <glib.h>
#include <stdbool.h>

/* Returns true if @word is among @words, in any case. */
static inline bool
word_list_has(const char *word, const char *words)
{
    size_t size = strlen(word);

    while (*words != '\0') {
        size_t own = (size_t)(strchrnul(words, ' ') - words);

        if (own == size && g_ascii_strncasecmp(word, words, size) == 0) {
            return true;
        }
        words += own + (words[own] == ' ');
    }
    return false;
}

#endif
