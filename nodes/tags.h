/* SPDX-License-Identifier: Apache-2.0 */
/* Lists of words that describe a node, such as "gpu,zone=a". */
#ifndef SEEDBED_TAGS_H
#define SEEDBED_TAGS_H

#include <stdbool.h>

#define TAGS_MAX 255u /* bytes of a list */
#define TAGS_EXPECTED                                                          \
    "expected letters, digits and -_.:=/ with one comma between two tags"

bool tags_valid(const char *tags);
/* Returns true if a tag is "n" and a number. Node 4 has the tag n4 for tasks.
 */
bool tags_name_a_node(const char *tags);
/* Return true if @tags has one of @wanted, or all of them. */
bool tags_any(const char *tags, const char *wanted);
bool tags_all(const char *tags, const char *wanted);

#endif
