/* SPDX-License-Identifier: Apache-2.0 */
/* Fills in messages. */
#include "sim/requests/reader.h"

#include <string.h>

#define FNV_PRIME     UINT64_C(0x100000001b3)
#define SQL_READ_SIZE 4096u /* a longer statement may get no target */

void
reader_append(char *text, size_t size, Slice bytes)
{
    size_t used = strlen(text);

    g_assert(used < size);
    for (size_t i = 0; i < bytes.size && used + 1 < size; i++) {
        text[used++] =
            (char)(g_ascii_isprint(bytes.data[i]) ? bytes.data[i] : ' ');
    }
    text[used] = '\0';
}

void
reader_add(ReaderMessage *message, Slice bytes)
{
    uint64_t hash = message->hash;

    g_assert(!message->complete);
    reader_append(message->content, sizeof message->content, bytes);
    for (size_t i = 0; i < bytes.size; i++) {
        hash = (hash ^ (bytes.data[i] + 1u)) * FNV_PRIME;
    }
    message->hash = hash;
    message->begun = true;
}

bool
reader_is_among(const char *word, const char *words)
{
    size_t size = strlen(word);

    while (*words != '\0') {
        size_t own = strcspn(words, " ");

        if (own == size && g_ascii_strncasecmp(word, words, size) == 0) {
            return true;
        }
        words += own + (words[own] == ' ');
    }
    return false;
}

void
reader_add_sql(ReaderMessage *message, Slice statement)
{
    static const char gaps[] = " \"`(),;";
    char text[SQL_READ_SIZE] = "", *rest = NULL;
    bool names = false;

    reader_add(message, statement);
    reader_append(message->title, sizeof message->title, statement);
    reader_append(text, sizeof text, statement);
    for (char *word = strtok_r(text, gaps, &rest);
         word != NULL && message->target[0] == '\0';
         word = strtok_r(NULL, gaps, &rest)) {
        message->commits |= reader_is_among(word, "COMMIT");
        message->writes |= reader_is_among(
            word, "INSERT UPDATE DELETE REPLACE MERGE TRUNCATE CREATE DROP "
                  "ALTER COPY CALL");
        if (reader_is_among(word, "FROM INTO UPDATE TABLE TRUNCATE")) {
            names = true;
        } else if (names && !reader_is_among(word, "IF NOT EXISTS ONLY")) {
            g_strlcpy(message->target, word, sizeof message->target);
        }
    }
}
