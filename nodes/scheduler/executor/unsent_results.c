/* SPDX-License-Identifier: Apache-2.0 */
/* The file is a row of frames. Each has the datagram of one TASK_FINISH. */
#include "nodes/scheduler/executor/unsent_results.h"

#include <string.h>

#include "nodes/frame.h"

void
outbox_clear(Outbox *outbox)
{
    g_queue_clear_full(&outbox->reports, service_message_free);
}

void
outbox_start(Outbox *outbox, const Input *input, Effects *fx)
{
    for (unsigned i = 0; i < input->start.file_count; i++) {
        const FileInfo *file = &input->start.files[i];

        if (strcmp(file->name, OUTBOX_FILE) == 0) {
            effects_read(fx, OUTBOX_TOKEN, OUTBOX_FILE, 0, file->size);
            outbox->busy = true;
        }
    }
}

void
outbox_read(Outbox *outbox, const Input *input, Effects *fx)
{
    Slice datagram;
    Frame frame;

    /* If the node went on, it could run a stopped attempt again. After a crash,
     * it would send the old report for the new process. */
    if (input->read.error != 0 && input->read.error != ENOENT) {
        effects_halt(fx, "executor: cannot read " OUTBOX_FILE
                         "; repair it or move it away");
        return;
    }
    frame_init(&frame, DATAGRAM_MAX);
    frame_feed(&frame, input->read.bytes);
    while (frame_next(&frame, &datagram) == FRAME_READY) {
        TaskRequest *report = task_wire_unseal(datagram);

        if (report != NULL) {
            g_queue_push_tail(&outbox->reports, report);
        }
    }
    frame_clear(&frame);
    outbox->busy = false;
}

void
outbox_restore(Outbox *outbox, Execution *execution)
{
    const TaskRequest *report;

    while ((report = g_queue_peek_head(&outbox->reports)) != NULL &&
           report->token <= execution->token) {
        if (report->token == execution->token) {
            execution_restore(execution, report);
        }
        service_message_free(g_queue_pop_head(&outbox->reports));
    }
}

/* Returns the number of bytes written. */
static size_t
write_report(const TaskRequest *report, uint64_t offset, Effects *fx)
{
    Bytes *packed = service_message_pack(report);
    Bytes *sealed = task_wire_seal(slice_bytes(packed));
    uint8_t *bytes = effects_alloc(fx, FRAME_HEADER + sealed->size);
    Slice part = slice_of(bytes, FRAME_HEADER + sealed->size);

    frame_header(bytes, sealed->size);
    memcpy(bytes + FRAME_HEADER, sealed->data, sealed->size);
    effects_write(fx, OUTBOX_FILE, offset, &part, 1);
    bytes_unref(sealed);
    bytes_unref(packed);
    return part.size;
}

void
outbox_store(Outbox *outbox, const GPtrArray *executions, NodeId self,
             Effects *fx)
{
    uint64_t size = 0;

    effects_truncate(fx, OUTBOX_FILE, 0);
    for (unsigned i = 0; i < executions->len; i++) {
        TaskRequest report =
            execution_request(executions->pdata[i], TASK_FINISH);

        report.node = self;
        size += write_report(&report, size, fx);
    }
    for (GList *at = outbox->reports.head; at != NULL; at = at->next) {
        size += write_report(at->data, size, fx);
    }
    effects_sync(fx, OUTBOX_TOKEN, (const char *[]){OUTBOX_FILE}, 1);
    outbox->busy = true;
}
