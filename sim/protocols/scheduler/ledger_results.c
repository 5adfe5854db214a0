/* SPDX-License-Identifier: Apache-2.0 */
/* Each write to the file of results must put result n into line n. So the file
 * has none twice, whichever writes survive a crash. */
#include <string.h>

#include "nodes/hash.h"
#include "sim/protocols/scheduler/ledger_private.h"

#define RESULTS "task-results.jsonl"
#define LINE    128u /* bytes */

void
ledger_results_add(Ledger *ledger, uint64_t index)
{
    static const LedgerAttempt none = {.exit = TASK_EXIT_UNKNOWN};
    const TaskEvent *event = &ledger->model->event;
    const LedgerTask *task = ledger->model->tasks->pdata[event->task];
    const LedgerAttempt *last = task->last != NULL ? task->last : &none;
    char code[12] = "null", text[LINE], line[LINE + 1];
    LedgerNote note = {.index = index};

    if (last->exit != TASK_EXIT_UNKNOWN && !last->late) {
        g_snprintf(code, sizeof(code), "%d", last->exit);
    }
    g_snprintf(text, sizeof(text),
               "{\"task\":%" PRIu64
               ",\"state\":\"%s\",\"cause\":\"%s\",\"exit\":%s,"
               "\"node\":%u,\"attempt\":%u}",
               task->id, task_wire_states[task->state],
               task_wire_causes[event->cause], code, last->node, last->number);
    g_snprintf(line, sizeof(line), "%-*s\n", (int)LINE - 1, text);
    note.number = hash_bytes(line, LINE, 0);
    g_array_append_val(ledger->sites[task->submitter].results, note);
}

static void
on_write(Ledger *ledger, LedgerSite *site, const Effect *effect)
{
    size_t size = effects_parts_size(effect);
    g_autofree uint8_t *bytes = g_malloc(size);
    uint64_t place = effect->disk.offset / LINE;

    if (effect->kind != EFFECT_WRITE || effect->disk.offset % LINE != 0 ||
        size % LINE != 0 || place > site->written) {
        ledger_violate(ledger, "result-once", site->node,
                       "node %u cuts " RESULTS ", or leaves a gap in it",
                       site->node);
        return;
    }
    effects_parts_gather(effect, bytes);
    for (size_t at = 0; at < size; at += LINE, place++) {
        if (place >= site->results->len ||
            hash_bytes(bytes + at, LINE, 0) !=
                g_array_index(site->results, LedgerNote, place).number) {
            g_autofree char *text = g_strndup((char *)bytes + at, LINE);

            ledger_violate(ledger, "result-once", site->node,
                           "node %u writes a wrong line %" PRIu64 " to " RESULTS
                           ": %s",
                           site->node, place + 1, g_strchomp(text));
        }
    }
    site->written = MAX(site->written, place);
}

void
ledger_results_effect(Ledger *ledger, LedgerSite *site, const Effect *effect)
{
    if (effect->kind != EFFECT_SYNC) {
        if (strcmp(effect->disk.file, RESULTS) == 0) {
            on_write(ledger, site, effect);
        }
        return;
    }
    for (unsigned i = 0; i < effect->part_count; i++) {
        if (ledger_is_text(effect->parts[i], RESULTS)) {
            site->sync = effect->sync.token;
            site->syncing = site->written;
        }
    }
}

void
ledger_results_acknowledged(Ledger *ledger, const LedgerSite *site,
                            uint64_t result)
{
    if (result > site->durable) {
        ledger_violate(ledger, "result-durable", site->node,
                       "node %u acknowledges result %" PRIu64
                       ", but only %" PRIu64 " are durable",
                       site->node, result, site->durable);
    }
}

void
ledger_results_settle(Ledger *ledger, const LedgerSite *site)
{
    uint64_t next = ledger->model->workers[site->node].delivered;

    if (site->sync != 0 || next == site->results->len ||
        g_array_index(site->results, LedgerNote, next).index > site->applied) {
        return;
    }
    if (next >= site->durable ||
        ledger_executor_is_silent(site, site->deliver_at)) {
        ledger_violate(ledger, "result-delivered", site->node,
                       "node %u knows result %" PRIu64 ", but does not %s it",
                       site->node, next + 1,
                       next >= site->durable ? "store" : "acknowledge");
    }
}
