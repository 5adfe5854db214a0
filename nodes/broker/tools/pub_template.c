/* SPDX-License-Identifier: Apache-2.0 */
/* Fills in templates. */
#include "nodes/broker/tools/pub_template.h"

#include <inttypes.h>

#include "nodes/broker/library/seedbed_client.h"

static bool
append_random(GString *out, const char *range)
{
    g_auto(GStrv) words = g_strsplit(range, " ", -1);
    guint64 least, most;

    if (g_strv_length(words) != 2 ||
        !g_ascii_string_to_unsigned(words[0], 10, 0, SEEDBED_MESSAGE_MAX,
                                    &least, NULL) ||
        !g_ascii_string_to_unsigned(words[1], 10, least, SEEDBED_MESSAGE_MAX,
                                    &most, NULL)) {
        return false;
    }
    for (int left = g_random_int_range((int)least, (int)most + 1);
         left > 0 && out->len <= SEEDBED_MESSAGE_MAX; left--) {
        g_string_append_c(out, (char)g_random_int_range('a', 'z' + 1));
    }
    return true;
}

/* Returns NULL, or a complaint. */
static const char *
append_value(GString *out, const char *name, uint64_t count)
{
    g_autofree char *value = NULL;

    if (strcmp(name, "Count") == 0) {
        value = g_strdup_printf("%" PRIu64, count);
    } else if (strcmp(name, "Unix") == 0) {
        value = g_strdup_printf("%" PRId64, g_get_real_time() / G_USEC_PER_SEC);
    } else if (strcmp(name, "UnixNano") == 0) {
        value = g_strdup_printf("%" PRId64, g_get_real_time() * 1000);
    } else if (strcmp(name, "TimeStamp") == 0) {
        g_autoptr(GDateTime) now = g_date_time_new_now_utc();

        value = g_date_time_format_iso8601(now);
    } else if (strcmp(name, "ID") == 0) {
        value = g_uuid_string_random();
    } else if (g_str_has_prefix(name, "Random ")) {
        return append_random(out, name + strlen("Random "))
                   ? NULL
                   : "found a wrong range in {{Random MIN MAX}}, expected two "
                     "numbers of bytes with MIN <= MAX <= 1 MiB";
    } else {
        return "found an unknown template, expected {{Count}}, {{ID}}, "
               "{{TimeStamp}}, {{Unix}}, {{UnixNano}} or {{Random MIN MAX}}";
    }
    g_string_append(out, value);
    return NULL;
}

const char *
stencil_fill(GString *out, const char *text, uint64_t count)
{
    const char *open, *close, *complaint;

    g_string_truncate(out, 0);
    while ((open = strstr(text, "{{")) != NULL &&
           (close = strstr(open, "}}")) != NULL) {
        g_autofree char *name = g_strndup(open + 2, (gsize)(close - open - 2));

        g_string_append_len(out, text, open - text);
        complaint = append_value(out, g_strstrip(name), count);
        if (complaint != NULL) {
            return complaint;
        }
        text = close + 2;
    }
    g_string_append(out, text);
    return NULL;
}
