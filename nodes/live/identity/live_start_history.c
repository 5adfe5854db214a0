/* SPDX-License-Identifier: Apache-2.0 */
/* The list of a folder's starts, as text and as bytes. */
#include "nodes/live/identity/live_start_history.h"

#include <string.h>

static void
put_u64(uint64_t value, uint8_t out[8])
{
    value = GUINT64_TO_BE(value);
    memcpy(out, &value, sizeof value);
}

static uint64_t
get_u64(const uint8_t data[8])
{
    uint64_t value;

    memcpy(&value, data, sizeof value);
    return GUINT64_FROM_BE(value);
}

LiveStart
live_starts_newest(const LiveStarts *starts)
{
    return (LiveStart){starts->newest, starts->words[0]};
}

void
live_starts_add(LiveStarts *starts, uint64_t word)
{
    memmove(&starts->words[1], &starts->words[0],
            (LIVE_STARTS_KEPT - 1) * sizeof starts->words[0]);
    starts->words[0] = word;
    starts->newest++;
}

bool
live_starts_include(const LiveStarts *starts, LiveStart start)
{
    if (start.number == 0) {
        return true;
    }
    if (start.number > starts->newest) {
        return false;
    }
    return starts->newest - start.number >= LIVE_STARTS_KEPT ||
           starts->words[starts->newest - start.number] == start.word;
}

void
live_start_print(LiveStart start, GString *out)
{
    g_string_append_printf(out, "%llu %016llx",
                           (unsigned long long)start.number,
                           (unsigned long long)start.word);
}

bool
live_start_parse(const char *text, LiveStart *start)
{
    char *end;

    start->number = g_ascii_strtoull(text, &end, 10);
    if (start->number == 0 || *end != ' ') {
        return false;
    }
    text = end + 1;
    start->word = g_ascii_strtoull(text, &end, 16);
    return end == text + 16 && end[strspn(end, "\r\n")] == '\0';
}

void
live_starts_print(const LiveStarts *starts, GString *out)
{
    for (uint64_t back = MIN(starts->newest, LIVE_STARTS_KEPT); back > 0;
         back--) {
        live_start_print(
            (LiveStart){starts->newest - back + 1, starts->words[back - 1]},
            out);
        g_string_append_c(out, '\n');
    }
}

unsigned
live_starts_parse(const char *text, LiveStarts *starts)
{
    g_auto(GStrv) lines = g_strsplit(text, "\n", -1);
    LiveStart start;

    memset(starts, 0, sizeof *starts);
    for (unsigned i = 0; lines[i] != NULL && lines[i][0] != '\0'; i++) {
        if (!live_start_parse(lines[i], &start) ||
            (i > 0 && start.number != starts->newest + 1)) {
            return i + 1;
        }
        starts->newest = start.number - 1;
        live_starts_add(starts, start.word);
    }
    return 0;
}

void
live_start_put(LiveStart start, uint8_t out[LIVE_START_SIZE])
{
    put_u64(start.number, out);
    put_u64(start.word, out + 8);
}

LiveStart
live_start_get(const uint8_t data[LIVE_START_SIZE])
{
    return (LiveStart){get_u64(data), get_u64(data + 8)};
}

void
live_starts_put(const LiveStarts *starts, uint8_t out[LIVE_STARTS_SIZE])
{
    put_u64(starts->newest, out);
    for (unsigned i = 0; i < LIVE_STARTS_KEPT; i++) {
        put_u64(starts->words[i], out + 8 * (i + 1));
    }
}

void
live_starts_get(const uint8_t data[LIVE_STARTS_SIZE], LiveStarts *starts)
{
    starts->newest = get_u64(data);
    for (unsigned i = 0; i < LIVE_STARTS_KEPT; i++) {
        starts->words[i] = get_u64(data + 8 * (i + 1));
    }
}
