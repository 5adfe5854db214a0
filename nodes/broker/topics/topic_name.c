/* SPDX-License-Identifier: Apache-2.0 */
/* Checks names, and matches them with patterns. */
#include "nodes/broker/topics/topic_name.h"

#include <glib.h>
#include <string.h>

/* Returns the length of the word or wildcard at @at, or 0. */
static size_t
word_length(const char *at, TopicNameKind kind)
{
    size_t length = 0;

    if (kind == TOPIC_NAME_PATTERN && (*at == '*' || strcmp(at, ">") == 0)) {
        return 1;
    }
    while (g_ascii_isalnum(at[length]) || at[length] == '_' ||
           at[length] == '-') {
        length++;
    }
    return length;
}

const char *
topic_name_check(Slice name, TopicNameKind kind)
{
    static const char *const expected[] = {
        "expected words of letters, digits, '_' and '-' with dots between "
        "them, at most 128 bytes",
        "expected a topic such as orders.eu, or a pattern such as orders.* or "
        "orders.>, at most 128 bytes",
        "expected 1 to 64 letters, digits, '_' and '-'"};
    char text[TOPIC_NAME_SIZE] = "";
    const char *at = topic_name_copy(name, text);
    size_t most = kind == TOPIC_NAME_GROUP   ? TOPIC_GROUP_MAX
                  : topic_name_is_dead(text) ? TOPIC_NAME_SIZE - 1
                                             : TOPIC_NAME_MAX;
    size_t length;

    while (name.size <= most && (length = word_length(at, kind)) > 0) {
        at += length;
        if (at == text + name.size) {
            return NULL;
        }
        if (*at++ != '.' || kind == TOPIC_NAME_GROUP) {
            break;
        }
    }
    return expected[kind];
}

char *
topic_name_copy(Slice name, char out[TOPIC_NAME_SIZE])
{
    size_t size = MIN(name.size, TOPIC_NAME_SIZE - 1);

    if (size > 0) {
        /* gcc turns a memcpy() of a bounded size into a slow loop. */
        memmove(out, name.data, size);
    }
    out[size] = '\0';
    return out;
}

bool
topic_name_matches(const char *pattern, const char *name)
{
    if (topic_name_is_dead(name) && !topic_name_is_dead(pattern)) {
        return false;
    }
    for (; *pattern != '\0' && *name != '\0'; pattern++) {
        if (*pattern == '>') {
            return true;
        }
        if (*pattern == '*') {
            name += strcspn(name, ".");
        } else if (*pattern != *name++) {
            return false;
        }
    }
    return *pattern == *name;
}

bool
topic_name_overlaps(const char *left, const char *right)
{
    for (; *left != '>' && *right != '>'; left++, right++) {
        size_t length = strcspn(left, "."), other = strcspn(right, ".");

        if (*left != '*' && *right != '*' &&
            (length != other || memcmp(left, right, length) != 0)) {
            return false;
        }
        left += length;
        right += other;
        if (*left == '\0' || *right == '\0') {
            return *left == *right;
        }
    }
    return true;
}

bool
topic_name_is_pattern(const char *name)
{
    return strpbrk(name, "*>") != NULL;
}

bool
topic_name_is_dead(const char *name)
{
    return g_str_has_prefix(name, TOPIC_DEAD);
}

bool
topic_name_source(const char *name, char source[TOPIC_NAME_SIZE])
{
    const char *dot;

    if (!topic_name_is_dead(name)) {
        return false;
    }
    name += strlen(TOPIC_DEAD);
    dot = strrchr(name, '.');
    topic_name_copy(slice_of(name, dot != NULL ? (size_t)(dot - name) : 0),
                    source);
    return true;
}

static int
compare_names(const void *left, const void *right, void *unused)
{
    (void)unused;
    return strcmp(left, right);
}

GTree *
topic_name_tree(GDestroyNotify free_value)
{
    return g_tree_new_full(compare_names, NULL, g_free, free_value);
}
