/* SPDX-License-Identifier: Apache-2.0 */
/* Fills a buffer that doubles when half of it is still unused. */
#include "sim/history/history_text.h"

#include <errno.h>
#include <string.h>

bool
history_text_more(HistoryText *text, GError **error)
{
    size_t kept = (size_t)(text->end - text->at), got;
    FILE *file = text->source.file;

    g_assert(!text->whole && file != NULL);
    memmove(text->buffer, text->at, kept);
    if (kept >= text->capacity / 2 && text->capacity < text->most) {
        text->capacity = MIN(text->capacity * 2, text->most);
        text->buffer = g_realloc(text->buffer, text->capacity);
    }
    text->at = text->buffer;
    text->end = text->buffer + kept;
    if (kept == text->capacity) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_NOMEM,
                    "%s:%" G_GUINT64_FORMAT
                    ": the line is too long for the memory limit",
                    text->name, text->line);
        return false;
    }
    got = fread(text->buffer + kept, 1, text->capacity - kept, file);
    text->end += got;
    if (got == text->capacity - kept) {
        return true;
    }
    if (ferror(file)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO, "%s: cannot read: %s",
                    text->name, g_strerror(errno));
        return false;
    }
    if (text->owned && !unpacked_close(&text->source)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_IO,
                    "%s: %s cannot unpack it: the file is damaged or cut off",
                    text->name, text->source.tool);
        return false;
    }
    text->whole = true;
    return true;
}

void
history_text_init(HistoryText *text, const char *name, Unpacked source,
                  bool owned)
{
    *text = (HistoryText){.line = 1,
                          .most = SIZE_MAX,
                          .name = g_strdup(name),
                          .source = source,
                          .owned = owned,
                          .buffer = g_malloc(HISTORY_TEXT_SIZE),
                          .capacity = HISTORY_TEXT_SIZE};
    text->at = text->end = text->buffer;
}

void
history_text_clear(HistoryText *text)
{
    if (text->owned && text->source.file != NULL) {
        (void)unpacked_close(&text->source); /* the tool is stopped early */
    }
    g_free(text->buffer);
    g_free(text->name);
}
