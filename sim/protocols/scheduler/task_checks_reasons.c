/* SPDX-License-Identifier: Apache-2.0 */
/* The reason that an answer gives for a waiting task must be true. It is
 * recognised by a few words. */
#include "sim/protocols/scheduler/task_checks_private.h"

/* The reasons for a queued task, from the most lasting one on. */
enum { RUNS_TASKS, ALLOWED, LARGE, OPEN, FREE, CONDITIONS };

static const char *const lacks[CONDITIONS] = {"run_tasks", "constraints",
                                              "enough CPUs", "offline", "busy"};

static void
explain_queued(const LedgerModel *model, const TaskSpec *spec,
               LedgerReason *reason)
{
    unsigned counts[CONDITIONS] = {0}, first = 0;
    LedgerAmount needs = ledger_model_needs(spec);
    bool room = false;

    for (NodeId node = 1; node <= NODE_SET_MAX; node++) {
        const LedgerWorker *worker = &model->workers[node];
        bool allowed, large, open, fits;

        if (worker->capacity.of[LEDGER_SLOTS] == 0) {
            continue;
        }
        allowed = ledger_model_qualifies(&(LedgerWorker){.mode = TASK_MODE_OPEN,
                                                         .tags = worker->tags,
                                                         .capacity = needs},
                                         spec);
        large = allowed && ledger_model_within(needs, worker->capacity);
        open = large && worker->mode == TASK_MODE_OPEN;
        fits = ledger_model_within(needs, ledger_model_room(worker));
        room |= allowed && fits;
        if (worker->mode != TASK_MODE_GONE) {
            counts[RUNS_TASKS]++;
            counts[ALLOWED] += allowed;
            counts[LARGE] += large;
            counts[OPEN] += open;
            counts[FREE] += open && fits;
        }
    }
    while (first < CONDITIONS && counts[first] >= MAX(spec->nodes, 1)) {
        first++;
    }
    reason->may_yield = room && first >= OPEN;
    g_strlcpy(reason->words,
              first < CONDITIONS ? lacks[first] : "about to place",
              sizeof(reason->words));
}

LedgerReason
ledger_reason(const LedgerModel *model, const LedgerTask *task)
{
    LedgerReason reason = {.task = task->id, .retries = task->last != NULL};
    SimTime left = task->not_before - MIN(task->not_before, model->steady);
    uint64_t seconds = left / SIM_S + (left % SIM_S != 0);
    size_t size = sizeof(reason.words);

    if (task->state == TASK_QUEUED) {
        explain_queued(model, task->spec, &reason);
    } else if (task->state != TASK_WAITING) {
        g_strlcpy(reason.words,
                  ledger_submit_is_held(model, task) ? "held back" : "", size);
    } else if (task->parents_left > 0) {
        g_strlcpy(reason.words,
                  task->parents_left > 1 ? "and others" : "waits for task",
                  size);
    } else if (task->failures > 0) {
        g_snprintf(reason.words, size, "retry %u of %u in %" PRIu64 " s",
                   task->failures, task->spec->retries, seconds);
    } else if (task->spec->at != 0) {
        g_strlcpy(reason.words, "its time", size);
    } else {
        g_snprintf(reason.words, size, "queued in %" PRIu64 " s", seconds);
    }
    return reason;
}

bool
ledger_reason_allows(const LedgerReason *reason, const char *text)
{
    const char *other = strstr(text, "task ");

    if (strstr(text, "comes first") || strstr(text, "is reserved")) {
        uint64_t id = other != NULL
                          ? g_ascii_strtoull(other + strlen("task "), NULL, 10)
                          : 0;

        return reason->may_yield && id != 0 && id != reason->task;
    }
    if (strstr(text, "failed less")) {
        return reason->may_yield && reason->retries;
    }
    if (strstr(text, "set aside")) {
        return reason->may_yield;
    }
    return reason->words[0] != '\0' ? strstr(text, reason->words) != NULL
                                    : text[0] == '\0';
}
