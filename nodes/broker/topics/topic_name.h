/* SPDX-License-Identifier: Apache-2.0 */
/* The names of topics and groups, and patterns for topics.
 *
 * A word has letters, digits, '_' and '-'. A group is one word, and a topic is
 * words with dots between them. In a pattern, the word "*" stands for one word,
 * and a last word ">" for one or more. */
#ifndef SEEDBED_TOPIC_NAME_H
#define SEEDBED_TOPIC_NAME_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/bytes.h"

#define TOPIC_NAME_MAX  128u /* bytes, if it has no dead letters */
#define TOPIC_GROUP_MAX 64u
#define TOPIC_NAME_SIZE 256u /* holds any name or pattern, and a NUL */
/* The dead letters of a group go to "dead.TOPIC.GROUP". */
#define TOPIC_DEAD "dead."

typedef enum TopicNameKind {
    TOPIC_NAME_TOPIC,
    TOPIC_NAME_PATTERN,
    TOPIC_NAME_GROUP,
} TopicNameKind;

/* Returns NULL if @name is valid, or else a constant text that begins with
 * "expected". */
const char *topic_name_check(Slice name, TopicNameKind kind);
/* Returns @out, which gets as much of @name as fits, and a NUL. */
char *topic_name_copy(Slice name, char out[TOPIC_NAME_SIZE]);
/* Topics with dead letters match only patterns that begin with TOPIC_DEAD. */
bool topic_name_matches(const char *pattern, const char *name);
/* Returns true if some name has the words of both patterns. */
bool topic_name_overlaps(const char *left, const char *right);
bool topic_name_is_pattern(const char *name);
bool topic_name_is_dead(const char *name);
/* If @name has dead letters, writes the topic that they come from and returns
 * true. */
bool topic_name_source(const char *name, char source[TOPIC_NAME_SIZE]);

/* Returns an empty tree that is sorted by names. It frees them with g_free(),
 * and its values with @free_value, which may be NULL. */
GTree *topic_name_tree(GDestroyNotify free_value);

#endif
