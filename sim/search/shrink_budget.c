/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the attempts of a step, as far as they are worth their cost. They are
 * counted as one job would run them. So the result depends on the jobs and the
 * machine only if the runs cost more than was estimated. */
#include "sim/search/shrink_private.h"

/* The CPU time of all attempts that are counted. */
#define BUDGET_NS (60 * SIM_S)
/* Fewer attempts seldom improve a run that has only a few faults. */
#define ATTEMPTS_MIN 30u

typedef struct Attempts {
    const Shrink *shrink;
    TrialsMake make;
    void *offer;
    char **texts;     /* by index; NULL: the attempt is invalid or not new */
    unsigned left;    /* new attempts that may still be made */
    unsigned refused; /* the first index that was left out, or their number */
    unsigned first;   /* the attempts before this one have been rejected */
} Attempts;

static Trial *make_counted(void *user, unsigned index);

void
shrink_budget_begin(Shrink *shrink)
{
    g_assert(shrink->attempts == NULL && shrink->answer.cost_ns > 0);
    shrink->attempts =
        g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    shrink->cpu_max_ns = trials_cpu_ns(shrink->trials) + BUDGET_NS;
    shrink->attempts_max = (unsigned)(BUDGET_NS / shrink->answer.cost_ns);
    if (shrink->attempts_max < ATTEMPTS_MIN &&
        plan_fault_count(shrink->best->scenario->timed) <= SHRINK_FEW_FAULTS) {
        shrink->attempts_max = 0;
    }
}

int
shrink_try(Shrink *shrink, void *offer, unsigned count, TrialsMake make)
{
    for (unsigned first = 0;;) {
        g_autofree char **texts = g_new0(char *, count + 1);
        Attempts attempts = {shrink,           make,          offer, texts,
                             .refused = count, .first = first};
        g_autoptr(Trial) winner = NULL;
        TrialAnswer answer;
        int found;

        if (shrink->attempts != NULL) {
            attempts.left =
                shrink->attempts_max - g_hash_table_size(shrink->attempts);
        }
        found = trials_first(shrink->trials, count, make_counted, &attempts,
                             &winner, &answer);
        for (unsigned i = 0; i < count; i++) {
            if (texts[i] != NULL && (found < 0 || i <= (unsigned)found)) {
                g_hash_table_add(shrink->attempts, texts[i]);
            } else {
                g_free(texts[i]);
            }
        }
        if (found < 0) {
            shrink->result->too_costly |= attempts.refused < count;
            return -1;
        }
        if (shrink_guard_allows(shrink, winner, &answer)) {
            shrink_accept(shrink, g_steal_pointer(&winner), &answer);
            return found;
        }
        first = (unsigned)found + 1;
    }
}

/* An attempt that was made before costs nothing, as its answer is known. */
static Trial *
make_counted(void *user, unsigned index)
{
    Attempts *attempts = user;
    g_autoptr(Trial) trial = NULL;
    g_autofree char *scenario = NULL, *text = NULL;

    if (index < attempts->first || index > attempts->refused ||
        attempts->shrink->result->too_costly ||
        (trial = attempts->make(attempts->offer, index)) == NULL) {
        return NULL;
    }
    if (trial->scenario->timed->count == 0 &&
        attempts->shrink->outcome != SHRINK_FAILS) {
        return NULL; /* shrink_guard_allows() would reject it */
    }
    if (attempts->shrink->attempts == NULL) {
        return g_steal_pointer(&trial);
    }
    scenario = scenario_text(trial->scenario);
    text = g_strdup_printf("%" G_GUINT64_FORMAT " %s", trial->seed, scenario);
    if (!g_hash_table_contains(attempts->shrink->attempts, text)) {
        if (attempts->left == 0 || trials_cpu_ns(attempts->shrink->trials) >=
                                       attempts->shrink->cpu_max_ns) {
            attempts->refused = index;
            return NULL;
        }
        attempts->left--;
        attempts->texts[index] = g_steal_pointer(&text);
    }
    return g_steal_pointer(&trial);
}
