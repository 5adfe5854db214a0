/* SPDX-License-Identifier: Apache-2.0 */
/* Reads UTF-16. iconv would need a module of the machine's glibc for that. */
#ifndef SEEDBED_UTF16_H
#define SEEDBED_UTF16_H

#include <glib.h>

/* Returns @text as UTF-8, which the caller frees. A mark or the first zero byte
 * shows the byte order. Returns NULL if @text is invalid or has a U+0000. */
static inline char *
utf16_decode(const char *text, size_t size)
{
    g_autofree gunichar2 *units = g_memdup2(text, size);
    glong count = (glong)size / 2, mark;

    g_assert(size >= 2);
    for (glong i = 0; i < count; i++) {
        units[i] = (gunichar2)(text[0] == '\0' || text[0] == '\xfe'
                                   ? GUINT16_FROM_BE(units[i])
                                   : GUINT16_FROM_LE(units[i]));
        if (units[i] == 0 || size % 2 != 0) {
            return NULL;
        }
    }
    mark = units[0] == 0xfeff;
    return g_utf16_to_utf8(units + mark, count - mark, NULL, NULL, NULL);
}

#endif
