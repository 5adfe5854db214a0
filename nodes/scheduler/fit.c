/* SPDX-License-Identifier: Apache-2.0 */
/* Arithmetic of resources, constraints and the score. */
#include "nodes/scheduler/fit.h"

#include "nodes/bugs.h"
#include "nodes/tags.h"

#define POINT INT64_C(1000)

void
fit_take(TaskResources *used, const TaskSpec *spec)
{
    used->cpus += spec->cpus;
    used->memory += spec->memory;
    used->gpus += spec->gpus;
    used->slots++;
}

void
fit_release(TaskResources *used, const TaskSpec *spec)
{
    used->cpus -= spec->cpus;
    used->memory -= spec->memory;
    used->gpus -= spec->gpus;
    used->slots--;
}

static uint64_t
minus(uint64_t whole, uint64_t part)
{
    return whole - MIN(whole, part);
}

TaskResources
fit_free(const TaskWorker *worker, const TaskResources *used)
{
    const TaskResources *all = worker->capacity;

    return (TaskResources){.cpus = minus(all->cpus, used->cpus),
                           .memory = minus(all->memory, used->memory),
                           .gpus = minus(all->gpus, used->gpus),
                           .slots = minus(all->slots, used->slots)};
}

bool
fit_into(const TaskSpec *spec, const TaskResources *room)
{
    return room->slots > 0 && spec->cpus <= room->cpus &&
           spec->memory <= room->memory && spec->gpus <= room->gpus;
}

bool
fit_allows(const TaskSpec *spec, const TaskWorker *worker)
{
    return tags_all(worker->tags, spec->require) &&
           !tags_any(worker->tags, spec->exclude) &&
           (spec->allow[0] == '\0' || tags_any(worker->tags, spec->allow));
}

static int64_t
share(uint64_t scale, uint64_t part, uint64_t whole)
{
    return whole > 0 ? (int64_t)((unsigned __int128)scale * part / whole) : 0;
}

int64_t
fit_score(const Task *task, const TaskWorker *worker, const TaskResources *used,
          TaskPolicy policy)
{
    /* With the other policies, a head that lacks a whole node holds back all
     * other tasks. */
    bool spreads = policy == TASK_FIRST_FIT;
    const TaskResources room = fit_free(worker, used);
    const TaskResources part = spreads ? room : fit_free(worker, &room),
                        *all = worker->capacity;
    const TaskAttempt *last = task_wire_last(task);
    const TaskSpec *spec = task->spec;
    int64_t score = share(30 * POINT, part.cpus, all->cpus) +
                    share(30 * POINT, part.memory, all->memory) -
                    (spreads ? 10 * POINT * (int64_t)used->slots : 0);

    if (spec->gpus > 0) {
        score += share(20 * POINT, part.gpus, all->gpus);
    }
    if (tags_any(worker->tags, spec->prefer) ||
        (spec->prefer_local && spec->submitter == worker->node)) {
        score += 50 * POINT;
    }
    if (tags_any(worker->tags, spec->avoid)) {
        score -= 40 * POINT;
    }
    if (last != NULL && last->node == worker->node && !BUG(TASK_SAME_NODE)) {
        score -= 40 * POINT;
    }
    for (size_t i = 0; i < task->n_attempts && !BUG(TASK_NEVER_STARTED); i++) {
        const TaskAttempt *past = task->attempts[i];
        bool expired = past->life == 0 && past->cause == TASK_CAUSE_LEASE;

        score -= expired && past->node == worker->node ? 1000000 * POINT : 0;
    }
    return score;
}

int64_t
fit_lack(const TaskSpec *spec, const TaskResources *room)
{
    return share(1000000, minus(spec->cpus, room->cpus), spec->cpus) +
           share(1000000, minus(spec->memory, room->memory), spec->memory) +
           share(1000000, minus(spec->gpus, room->gpus), spec->gpus) +
           share(1000000, room->slots == 0, 1);
}
