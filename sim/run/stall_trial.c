/* SPDX-License-Identifier: Apache-2.0 */
/* Removes all faults, then halves, quarters and so on. A part stays removed if
 * the stall remains. Later faults go first, because that changes least. So of
 * two faults that each suffice, the earlier one is found. */
#include "sim/run/stall_trial.h"

#include <string.h>

#include "sim/run/run_baseline.h"
#include "sim/run/run_child.h"
#include "sim/run/signature.h"

/* A large run gets fewer trials. Its size counts events and system calls. */
#define TRIALS_MIN  5u
#define TRIALS_MAX  32u
#define TRIALS_SIZE 4000000u
/* Less progress than this may be chance. */
#define PROGRESS_MIN 4u
/* More faults than this explain nothing. */
#define NEEDED_MAX 4u

typedef struct Trials {
    const RunBody *repeat;
    const Plan *plan;
    GArray *lines;       /* the indexes of the faults in `plan` */
    bool *removed;       /* by index in `plan` */
    unsigned left;       /* trials */
    bool unsure;         /* a trial could not be made */
    uint64_t usual;      /* the progress without faults, if it tells; or 0 */
    SimTime progress_at; /* of the last trial that had the stall */
} Trials;

/* Runs the plan without the removed faults. Returns false if it cannot. */
static bool
try_plan(Trials *self)
{
    RunBody work = *self->repeat;
    RunOptions options = *work.options;
    Plan *plan = plan_new();

    for (unsigned i = 0; i < self->plan->count; i++) {
        Fault fault = self->plan->faults[i];

        /* The program would order a missing line again. */
        fault.ignored = self->removed[i];
        if (!fault.ignored || fault.ordered != NULL) {
            plan_add(plan, &fault);
        }
    }
    plan_add_ignored(plan, self->plan);
    options.event_limit = run_baseline_events(work.stalled->events);
    work.options = &options;
    work.plan = plan;
    memset(work.result, 0, RUN_RESULT_HEAD);
    self->unsure = self->unsure || self->left-- == 0 ||
                   run_child_judge(&work, NULL) >= RUN_BAD_ARGUMENTS ||
                   work.result->interrupted;
    plan_free(plan);
    return !self->unsure;
}

/* Returns true if the last trial has the violation of the failed run. With
 * @as_badly, it must miss a criterion by at least half as much. */
static bool
fails_alike(const Trials *self, bool as_badly)
{
    const RunResult *first = self->repeat->stalled,
                    *trial = self->repeat->result;
    char one[SIGNATURE_SIZE], other[SIGNATURE_SIZE];

    for (unsigned i = 0; as_badly && i < first->criterion_count; i++) {
        const CriterionResult *old = &first->criteria[i];
        uint64_t half = old->measured / 2 + old->bound / 2,
                 now = trial->criteria[i].measured;

        if (g_str_equal(old->said, first->violations[0].message) &&
            old->measured != UINT64_MAX &&
            (old->at_least ? now > half + 1 : now < half)) {
            return false;
        }
    }
    signature_of(first, one);
    for (unsigned i = 0; i < MIN(trial->violation_count, RUN_VIOLATIONS_MAX);
         i++) {
        signature_of_violation(&trial->violations[i], other);
        if (run_baseline_alike(other, one)) {
            return true;
        }
    }
    return false;
}

/* Returns true if the last trial has the stall. Progress in the period tells
 * that better than the verdict, to which other periods add. */
static bool
stalls(const Trials *self)
{
    const RunStall *first = &self->repeat->stalled->stall;
    const RunResult *trial = self->repeat->result;
    /* A run that passes may be merely slow, as with a fallback. */
    unsigned part = trial->verdict == RUN_PASS ? 16 : 2;

    if (self->usual == 0) {
        return fails_alike(self, true);
    }
    g_assert(self->usual > first->progress);
    return trial->virtual_ns >= first->until &&
           trial->stall.progress <=
               first->progress + (self->usual - first->progress) / part;
}

static void
set_removed(Trials *self, unsigned from, unsigned to, bool removed)
{
    for (unsigned i = from; i < to; i++) {
        self->removed[g_array_index(self->lines, unsigned, i)] = removed;
    }
}

/* Removes the needless ones of the lines from @from to before @to. Returns true
 * if all are needless. With @needed, the caller knows that some are not. */
static bool
reduce(Trials *self, unsigned from, unsigned to, bool needed)
{
    unsigned middle = (from + to) / 2;

    set_removed(self, from, to, true);
    if (!needed && try_plan(self) && stalls(self)) {
        self->progress_at = self->repeat->result->stall.progress_at;
        return true;
    }
    set_removed(self, from, to, false);
    if (to - from > 1 && !self->unsure) {
        (void)reduce(self, from, middle, reduce(self, middle, to, false));
    }
    return false;
}

/* Tries the run without faults, and then looks for the needed ones. */
static RunTrial
search(Trials *self, RunStall *stall)
{
    const RunResult *trial = self->repeat->result;
    const char *check = self->repeat->stalled->violations[0].check;

    set_removed(self, 0, self->lines->len, true);
    if (!try_plan(self) || run_baseline_has_faults(trial)) {
        set_removed(self, 0, self->lines->len, false);
        return STALL_UNCLEAR;
    }
    if (trial->stall.progress >= 2 * stall->progress + PROGRESS_MIN &&
        (g_str_equal(check, "criterion") || g_str_equal(check, "liveness"))) {
        self->usual = trial->stall.progress;
    }
    g_snprintf(stall->tested, sizeof stall->tested,
               "without any fault, the run %s",
               stalls(self)                     ? "fails in the same way"
               : trial->verdict == RUN_PASS     ? "passes"
               : fails_alike(self, false)       ? "does better, but still fails"
               : trial->verdict == RUN_VIOLATED ? "fails in another way"
                                                : "has no verdict");
    if (stalls(self)) {
        return STALL_NO_FAULT;
    }
    stall->fails_without = fails_alike(self, false);
    if (self->usual == 0 && trial->verdict != RUN_PASS &&
        !stall->fails_without) {
        self->unsure = true;
    }
    (void)reduce(self, 0, self->lines->len, true);
    return self->unsure ? STALL_UNCLEAR : STALL_NEEDS;
}

void
stall_trial_run(const RunBody *repeat, const Plan *plan, RunStall *stall)
{
    const RunResult *first = repeat->stalled;
    g_autoptr(GArray) lines = g_array_new(FALSE, FALSE, sizeof(unsigned));
    g_autofree bool *removed = g_new0(bool, plan->count + 1);
    uint64_t fit = TRIALS_SIZE / (first->events + first->calls + 1);
    Trials self = {repeat, plan, lines, removed,
                   .left = (unsigned)CLAMP(fit, TRIALS_MIN, TRIALS_MAX)};
    g_autofree char *more = NULL;
    unsigned kept = 0;

    g_assert(stall == &first->stall && stall->trial == STALL_TRYING);
    for (unsigned i = 0; i < plan->count; i++) {
        if (!fault_kind_is(plan->faults[i].kind, FAULT_STEERS)) {
            g_array_append_val(lines, i);
        }
    }
    stall->trial = search(&self, stall);
    stall->progress_at = self.progress_at;
    for (unsigned i = 0; i < lines->len; i++) {
        unsigned at = g_array_index(lines, unsigned, i);

        if (!removed[at]) {
            stall->needed[kept++ % RUN_STALL_FAULTS] = plan->faults[at].number;
        }
    }
    stall->needed_count = MIN(kept, RUN_STALL_FAULTS);
    stall->trial = kept > NEEDED_MAX ? STALL_UNCLEAR : stall->trial;
    if (kept > 0 && kept < lines->len) {
        more = g_strdup_printf("; without %s, it still stalls",
                               stall->trial == STALL_NEEDS ? "the other faults"
                                                           : "some faults");
        g_strlcat(stall->tested, more, sizeof stall->tested);
    }
}
