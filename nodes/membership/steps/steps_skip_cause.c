/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a skipped task back to the task that caused it. */
#include "nodes/membership/steps/steps_private.h"

#include "nodes/membership/steps/task_end_text.h"

static bool
blocks(const Steps *steps, const TaskParent *parent)
{
    TaskState state = steps->subjects[parent->task].last.state;
    bool met[] = {[TASK_IF_COMPLETED] = state == TASK_COMPLETED,
                  [TASK_IF_FAILED] =
                      state == TASK_FAILED || state == TASK_DEAD_LETTER,
                  [TASK_IF_ENDED] = true};

    return task_wire_is_final(state) && !met[parent->condition];
}

/* Returns a parent of @subject that is known to miss its condition, or 0. */
static unsigned
find_blocker(const Steps *steps, unsigned subject)
{
    for (unsigned i = 0; i < steps->recipe.steps->len; i++) {
        const RecipeStep *step = steps->recipe.steps->pdata[i];

        if (step->verb != RECIPE_SUBMIT || step->subject != subject) {
            continue;
        }
        for (size_t k = 0; k < step->spec->n_parents; k++) {
            if (blocks(steps, step->spec->parents[k])) {
                return (unsigned)step->spec->parents[k]->task;
            }
        }
    }
    return 0;
}

char *
steps_why(const Steps *steps, unsigned subject, const TaskEvent *event)
{
    const Recipe *recipe = &steps->recipe;
    GString *out = g_string_new(NULL);
    unsigned parent;

    while (event->cause == TASK_CAUSE_PARENT &&
           (parent = find_blocker(steps, subject)) != 0) {
        subject = parent;
        event = &steps->subjects[parent].last;
        g_string_printf(
            out, ", because %s ended as %s",
            (char *)recipe->tasks->pdata[parent - recipe->node_count - 1],
            task_wire_states[event->state]);
    }
    if (event->cause != TASK_CAUSE_NONE) {
        ending_cause(g_string_append(out, " ("), event);
        g_string_append_c(out, ')');
    }
    return g_string_free(out, FALSE);
}
