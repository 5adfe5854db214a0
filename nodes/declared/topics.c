/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/declared/topics.h"

#include <glib.h>
#include <string.h>

bool
topics_valid(const char *text, bool pattern)
{
    if (strlen(text) > TOPICS_MAX) {
        return false;
    }
    for (;; text++) {
        const char *word = text;

        if (pattern && (*text == '*' || strcmp(text, ">") == 0)) {
            text++;
        } else {
            while (g_ascii_isalnum(*text) || *text == '_' || *text == '-') {
                text++;
            }
        }
        if (text == word || *text != '.') {
            return text != word && *text == '\0';
        }
    }
}

bool
topics_match(const char *pattern, const char *topic)
{
    for (; *pattern != '\0'; pattern++) {
        if (*pattern == '>') {
            return *topic != '\0';
        }
        if (*pattern == '*') {
            topic += strcspn(topic, ".");
        } else if (*pattern != *topic++) {
            return false;
        }
    }
    return *topic == '\0';
}
