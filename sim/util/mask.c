/* SPDX-License-Identifier: Apache-2.0 */
/* Longer texts are replaced first, because they may contain shorter ones. */
#include "sim/util/mask.h"

#include <glib.h>
#include <stdbool.h>

static GSList *masks; /* each is a text, a NUL, and its replacement */

static int
by_length(gconstpointer one, gconstpointer other)
{
    return (int)strlen(other) - (int)strlen(one) ?: strcmp(one, other);
}

void
mask_add(const char *before, const char *secret, const char *after)
{
    g_autofree char *mask = g_strdup_printf("%s%s%s%c%s***%s", before, secret,
                                            after, 0, before, after);

    if (*secret != '\0' && !g_slist_find_custom(masks, mask, by_length)) {
        masks = g_slist_insert_sorted(masks, g_steal_pointer(&mask), by_length);
    }
}

/* Returns the length of @secret at the start of @text, or 0. A message may have
 * only its beginning, and the kind of a failure has '#' for its numbers. */
static size_t
length_at(const char *text, const char *secret, bool may_be_cut)
{
    size_t at = 0;

    for (; *secret != '\0' && (text[at] == *secret ||
                               (text[at] == '#' && g_ascii_isdigit(*secret)));
         at++) {
        secret += text[at] == *secret ? 1 : strspn(secret, G_CSET_DIGITS);
    }
    return (*secret == '\0' ? at >= 3 : may_be_cut && at >= 16) ? at : 0;
}

char *
mask_text(char *text)
{
    for (const GSList *mask = masks; mask != NULL; mask = mask->next) {
        const char *stars = strchr(mask->data, '\0') + 1;
        g_autofree char *old = text;
        size_t length;
        GString *out = g_string_new(NULL);

        for (const char *at = old; *at != '\0'; at += MAX(length, 1)) {
            length = length_at(at, mask->data, *stars == '*');
            out = length > 0 ? g_string_append(out, stars)
                             : g_string_append_c(out, *at);
        }
        text = g_string_free(out, FALSE);
    }
    return text;
}

static ssize_t
write_masked(void *to, const char *bytes, size_t size)
{
    g_autofree char *text = mask_text(g_strndup(bytes, size));

    return fputs(text, to) >= 0 ? (ssize_t)size : 0;
}

FILE *
mask_stdout(void)
{
    static FILE *stream;

    if (stream == NULL && masks != NULL) {
        stream = fopencookie(stdout, "w",
                             (cookie_io_functions_t){.write = write_masked});
        setlinebuf(stream);
    }
    return stream ?: stdout;
}
