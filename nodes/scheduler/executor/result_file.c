/* SPDX-License-Identifier: Apache-2.0 */
/* One READ or SYNC is under way at a time. */
#include "nodes/scheduler/executor/result_file.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/bugs.h"

#define MARK_PREFIX "task-at-"
#define SEARCH_SIZE (64u * 1024)

static void
add_line(GString *lines, const Task *task)
{
    static const TaskAttempt none = {.exit = TASK_EXIT_UNKNOWN};
    const TaskAttempt *last = task_wire_last(task);
    char code[12] = "null";

    last = last != NULL ? last : &none;
    /* A late result must not change the line. */
    if (last->exit != TASK_EXIT_UNKNOWN && !last->late) {
        g_snprintf(code, sizeof(code), "%d", last->exit);
    }
    g_string_append_printf(
        lines,
        "{\"task\":%" PRIu64 ",\"state\":\"%s\",\"cause\":\"%s\",\"exit\":%s,"
        "\"node\":%u,\"attempt\":%u}\n",
        task->id, task_wire_states[task->state], task_wire_causes[task->cause],
        code, last->node, last->number);
}

static const char *
name_of(InboxMark mark, Effects *fx)
{
    char *name = effects_alloc(fx, FILE_NAME_MAX + 1);

    g_snprintf(name, FILE_NAME_MAX + 1, MARK_PREFIX "%" PRIx64 "-%" PRIx64,
               mark.result, mark.size);
    return name;
}

void
inbox_start(Inbox *inbox, const Input *input)
{
    for (unsigned i = 0; i < input->start.file_count; i++) {
        const char *name = input->start.files[i].name;
        char *end;

        if (g_str_has_prefix(name, MARK_PREFIX)) {
            inbox->mark.result =
                g_ascii_strtoull(name + strlen(MARK_PREFIX), &end, 16);
            if (*end == '-' && !BUG(TASK_RESULT_OVERWRITES)) {
                inbox->mark.size = g_ascii_strtoull(end + 1, NULL, 16);
            }
        }
    }
    inbox->next = inbox->mark;
}

static void
move_mark(Inbox *inbox, Effects *fx)
{
    const char *name = name_of(inbox->next, fx);

    if (inbox->mark.result == 0) {
        effects_truncate(fx, name, 0);
    } else {
        effects_rename(fx, name_of(inbox->mark, fx), name);
    }
    effects_sync(fx, ++inbox->token, &name, 1);
    inbox->phase = INBOX_MARKING;
}

static void
read_file(Inbox *inbox, InboxPhase phase, uint64_t offset, uint64_t size,
          Effects *fx)
{
    inbox->phase = phase;
    inbox->offset = offset;
    effects_read(fx, ++inbox->token, INBOX_FILE, offset, size);
}

static void
begin_batch(Inbox *inbox, const Desk *desk, Effects *fx)
{
    BacklogKey after = {inbox->mark.result, UINT64_MAX};
    /* The byte before the mark shows that the file was not cut. */
    uint64_t offset = MAX(inbox->mark.size, 1) - 1;

    g_string_truncate(inbox->lines, 0);
    for (GTreeNode *at = g_tree_upper_bound(desk->results, &after); at != NULL;
         at = g_tree_node_next(at)) {
        add_line(inbox->lines, ((const Card *)g_tree_node_value(at))->task);
    }
    inbox->next = (InboxMark){desk->worker->results,
                              inbox->mark.size + inbox->lines->len};
    read_file(inbox, INBOX_COMPARING, offset, inbox->next.size - offset, fx);
}

/* The file has the bytes @found beyond the mark. */
static void
write_lines(Inbox *inbox, Slice found, Effects *fx)
{
    Slice lines = slice_of(inbox->lines->str, inbox->lines->len);
    size_t same = 0;

    while (same < found.size && found.data[same] == lines.data[same]) {
        same++;
    }
    if (same < found.size) {
        effects_truncate(fx, INBOX_FILE, inbox->mark.size + same);
    }
    if (same < lines.size) {
        lines = slice_sub(lines, same, SIZE_MAX);
        effects_write(fx, INBOX_FILE, inbox->mark.size + same, &lines, 1);
    }
    effects_sync(fx, ++inbox->token, (const char *[]){INBOX_FILE}, 1);
    inbox->phase = INBOX_WRITING;
}

static void
search(Inbox *inbox, Slice bytes, Effects *fx)
{
    for (size_t i = 0; i < bytes.size; i++) {
        if (bytes.data[i] == '\n') {
            inbox->next.size = inbox->offset + i + 1;
        }
    }
    if (bytes.size == SEARCH_SIZE) {
        read_file(inbox, INBOX_SEARCHING, inbox->offset + SEARCH_SIZE,
                  SEARCH_SIZE, fx);
    } else {
        move_mark(inbox, fx);
    }
}

void
inbox_read(Inbox *inbox, const Input *input, Effects *fx)
{
    Slice bytes = input->read.bytes;

    if (input->read.error != 0 && input->read.error != ENOENT) {
        effects_halt(fx, "executor: cannot read " INBOX_FILE
                         "; repair it or move it away");
    } else if (inbox->phase == INBOX_SEARCHING) {
        search(inbox, bytes, fx);
    } else if (inbox->mark.size == 0) {
        write_lines(inbox, bytes, fx);
    } else if (bytes.size > 0) {
        write_lines(inbox, slice_sub(bytes, 1, SIZE_MAX), fx);
    } else {
        inbox->next = (InboxMark){inbox->mark.result, 0};
        read_file(inbox, INBOX_SEARCHING, 0, SEARCH_SIZE, fx);
    }
}

void
inbox_synced(Inbox *inbox, const Input *input, Effects *fx)
{
    if (input->synced.error != 0) {
        effects_halt(fx,
                     "executor: the disk cannot make " INBOX_FILE " durable");
    } else if (inbox->phase == INBOX_WRITING) {
        move_mark(inbox, fx);
    } else {
        inbox->phase = INBOX_IDLE;
        inbox->mark = inbox->next;
        inbox->errand = (CourierErrand){0};
    }
}

void
inbox_follow(Inbox *inbox, const Desk *desk, Courier *courier)
{
    const TaskWorker *worker = desk->worker;

    if (inbox->phase == INBOX_IDLE &&
        worker->results > MAX(inbox->mark.result, worker->delivered)) {
        begin_batch(inbox, desk, courier->fx);
    }
    if (inbox->mark.result > worker->delivered) {
        TaskRequest request = task_wire_ask(TASK_DELIVER, 0);

        request.result =
            BUG(TASK_RESULT_UNSYNCED) ? inbox->next.result : inbox->mark.result;
        courier_send(courier, &inbox->errand, request);
    }
}

void
inbox_init(Inbox *inbox)
{
    *inbox = (Inbox){.lines = g_string_new(NULL)};
}

void
inbox_clear(Inbox *inbox)
{
    g_string_free(inbox->lines, TRUE);
}
