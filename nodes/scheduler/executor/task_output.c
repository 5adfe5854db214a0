/* SPDX-License-Identifier: Apache-2.0 */
/* A line and its text are one block of memory. */
#include "nodes/scheduler/executor/task_output.h"

#include <string.h>

void
transcript_init(Transcript *transcript, size_t limit)
{
    *transcript =
        (Transcript){.lines = g_ptr_array_new_with_free_func(g_free),
                     .limit = limit,
                     .begun = {g_string_new(NULL), g_string_new(NULL)}};
}

void
transcript_clear(Transcript *transcript)
{
    g_ptr_array_unref(transcript->lines);
    g_string_free(transcript->begun[0], TRUE);
    g_string_free(transcript->begun[1], TRUE);
}

bool
transcript_drop(Transcript *transcript, uint64_t number)
{
    unsigned count = 0;

    for (; count < transcript->lines->len; count++) {
        const TaskLine *line = transcript->lines->pdata[count];

        if (line->number > number && transcript->size <= transcript->limit) {
            break;
        }
        transcript->size -= line->text.len + TASK_LINE_HEAD;
    }
    if (count > 0) {
        g_ptr_array_remove_range(transcript->lines, 0, count);
    }
    return count > 0;
}

TaskLine **
transcript_piece(const Transcript *transcript, bool last, size_t *count)
{
    TaskLine **lines = (TaskLine **)transcript->lines->pdata;
    size_t size = transcript->size;

    for (*count = transcript->lines->len; size > TASK_OUTPUT_MAX; --*count) {
        const TaskLine *left_out = last ? *lines++ : lines[*count - 1];

        size -= left_out->text.len + TASK_LINE_HEAD;
    }
    return lines;
}

void
transcript_keep(Transcript *transcript, TaskLine line)
{
    TaskLine *copy = g_malloc(sizeof(TaskLine) + line.text.len);

    *copy = line;
    copy->text.data = (uint8_t *)(copy + 1);
    if (line.text.len > 0) {
        memcpy(copy->text.data, line.text.data, line.text.len);
    }
    transcript->size += line.text.len + TASK_LINE_HEAD;
    g_ptr_array_add(transcript->lines, copy);
}

/* Makes a line of the first @size bytes that were begun. */
static void
end_line(Transcript *transcript, bool error, size_t size, SimTime time)
{
    GString *text = transcript->begun[error];
    TaskLine line = SEEDBED__SCHEDULER__LINE__INIT;

    line.number = ++transcript->count;
    line.time = time;
    line.error = error;
    line.text = (ProtobufCBinaryData){size, (uint8_t *)text->str};
    transcript_keep(transcript, line);
    g_string_erase(text, 0, (gssize)size);
}

void
transcript_add(Transcript *transcript, bool error, Slice bytes, SimTime time)
{
    GString *text = transcript->begun[error];

    for (size_t i = 0; i < bytes.size; i++) {
        size_t cut = TASK_LINE_MAX;

        if (bytes.data[i] == '\n') {
            end_line(transcript, error, text->len, time);
            continue;
        }
        g_string_append_c(text, (char)bytes.data[i]);
        if (text->len > TASK_LINE_MAX) {
            /* Cut between two characters of UTF-8. */
            while (cut > TASK_LINE_MAX - 3 && (text->str[cut] & 0xc0) == 0x80) {
                cut--;
            }
            end_line(transcript, error, cut, time);
        }
    }
    transcript_drop(transcript, 0);
}

void
transcript_end(Transcript *transcript, SimTime time)
{
    for (unsigned i = 0; i < 2; i++) {
        if (transcript->begun[i]->len > 0) {
            transcript_add(transcript, i == 1, slice_text("\n"), time);
        }
    }
}
