/* SPDX-License-Identifier: Apache-2.0 */
/* Compares lists without copying them. */
#include "nodes/tags.h"

#include <glib.h>
#include <string.h>

bool
tags_valid(const char *tags)
{
    for (const char *at = tags; *at != '\0'; at++) {
        if (*at == ','
                ? at == tags || at[1] == ',' || at[1] == '\0'
                : !g_ascii_isalnum(*at) && strchr("-_.:=/", *at) == NULL) {
            return false;
        }
    }
    return strlen(tags) <= TAGS_MAX;
}

static const char *
next(const char *tags)
{
    tags += strcspn(tags, ",");
    return tags + (*tags == ',');
}

static bool
has_first(const char *tags, const char *wanted)
{
    size_t size = strcspn(wanted, ",");

    while (*tags != '\0' &&
           (strcspn(tags, ",") != size || memcmp(tags, wanted, size) != 0)) {
        tags = next(tags);
    }
    return *tags != '\0';
}

bool
tags_any(const char *tags, const char *wanted)
{
    while (*wanted != '\0' && !has_first(tags, wanted)) {
        wanted = next(wanted);
    }
    return *wanted != '\0';
}

bool
tags_all(const char *tags, const char *wanted)
{
    while (*wanted != '\0' && has_first(tags, wanted)) {
        wanted = next(wanted);
    }
    return *wanted == '\0';
}

bool
tags_name_a_node(const char *tags)
{
    for (; *tags != '\0'; tags = next(tags)) {
        size_t digits = strspn(tags + 1, G_CSET_DIGITS);

        if (tags[0] == 'n' && digits > 0 && digits + 1 == strcspn(tags, ",")) {
            return true;
        }
    }
    return false;
}
