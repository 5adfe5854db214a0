/* SPDX-License-Identifier: Apache-2.0 */
/* The processes that a program has started. Each follows the steps of
 * nodes/shell/script.h in true time, even while its node is paused or busy.
 *
 * An EVENT_CHILD only says that a child has another input for the program. So
 * its inputs stay in order, however the events are ordered. */
#include "sim/engine/cell_private.h"

#include <inttypes.h>
#include <signal.h>
#include <string.h>

#include "nodes/shell/script.h"

#define START_TIME     SIM_MS /* from the SPAWN to the first step */
#define SIGNAL(number) ((uint64_t)1 << ((number)-1))
#define HARMLESS                                                               \
    (SIGNAL(SIGCHLD) | SIGNAL(SIGCONT) | SIGNAL(SIGURG) | SIGNAL(SIGWINCH))
#define STOPPING                                                               \
    (SIGNAL(SIGSTOP) | SIGNAL(SIGTSTP) | SIGNAL(SIGTTIN) | SIGNAL(SIGTTOU))

typedef struct Child {
    Token token;
    GArray *steps;   /* ScriptStep */
    unsigned done;   /* steps that it has taken */
    unsigned told;   /* steps whose output the program has got */
    SimTime wake_at; /* of the next step */
    uint64_t ignored;
    uint64_t pending; /* fatal signals that wait while it is stopped */
    bool stopped;
    bool exited;
    int status;
} Child;

static Child *
find(const Cell *cell, Token token)
{
    return cell->children != NULL ? g_hash_table_lookup(cell->children, &token)
                                  : NULL;
}

static void
emit(Cell *cell, const Child *child, EventKind kind, SimTime at)
{
    Event event = {.kind = kind,
                   .process.child = child->token,
                   .process.incarnation = cell->incarnation};

    cell_emit(cell, cell->id, EVENT_CLASS_TIMER, at, cell_seq(cell), 0, &event);
}

static void
rest(Cell *cell, Child *child, SimTime time)
{
    child->wake_at =
        cell_explored(cell, cell->now + MAX(time, 1), cell->next_seq);
    emit(cell, child, EVENT_CHILD_WAKE, child->wake_at);
}

static void
end(Cell *cell, Child *child, int status)
{
    child->exited = true;
    child->status = status;
    emit(cell, child, EVENT_CHILD, cell->now + 1);
}

static void
free_child(void *child)
{
    g_array_unref(((Child *)child)->steps);
    g_free(child);
}

void
cell_child_spawn(Cell *cell, const Effect *effect)
{
    char error[256];
    GArray *steps;
    Child *child;

    if (find(cell, effect->child.token) != NULL) {
        cell_nonsense(cell, "a SPAWN has token %" PRIu64 ", which is in use",
                      effect->child.token);
        return;
    }
    steps =
        script_steps(effect->parts, effect->part_count, error, sizeof error);
    if (steps == NULL) {
        cell_nonsense(cell, "%s", error);
        return;
    }
    if (cell->children == NULL) {
        cell->children = g_hash_table_new_full(g_int64_hash, g_int64_equal,
                                               NULL, free_child);
    }
    child = g_new(Child, 1);
    *child = (Child){
        .token = effect->child.token, .steps = steps, .ignored = HARMLESS};
    g_hash_table_insert(cell->children, &child->token, child);
    rest(cell, child, START_TIME);
}

void
cell_child_signal(Cell *cell, Token token, int number)
{
    Child *child = find(cell, token);

    if (child == NULL || child->exited) {
        return;
    }
    child->pending |= SIGNAL(number) & ~child->ignored & ~STOPPING;
    if ((SIGNAL(number) & STOPPING) != 0) {
        child->stopped = true;
    } else if (number == SIGCONT && child->stopped) {
        child->stopped = false;
        emit(cell, child, EVENT_CHILD_WAKE, cell->now + 1);
    }
    if (number == SIGKILL) {
        end(cell, child, 128 + SIGKILL);
    } else if (child->pending != 0 && !child->stopped) {
        end(cell, child, 128 + 1 + __builtin_ctzll(child->pending));
    }
}

void
cell_child_wake(Cell *cell, const Event *event)
{
    Child *child = find(cell, event->process.child);

    /* An event of an earlier child with this token does no harm. */
    while (child != NULL && !child->exited && !child->stopped &&
           child->wake_at <= cell->now) {
        const ScriptStep *step =
            &g_array_index(child->steps, ScriptStep, child->done++);

        switch (step->kind) {
        case SCRIPT_SLEEP:
            rest(cell, child, step->value);
            break;
        case SCRIPT_OUTPUT:
            emit(cell, child, EVENT_CHILD, cell->now + 1);
            break;
        case SCRIPT_IGNORE:
            child->ignored |= SIGNAL(step->value);
            break;
        case SCRIPT_RAISE:
            cell_child_signal(cell, child->token, (int)step->value);
            break;
        case SCRIPT_EXIT:
            end(cell, child, (int)step->value);
            break;
        }
    }
}

/* Returns NULL if the program has got all output so far. */
static const ScriptStep *
next_output(Child *child)
{
    while (child->told < child->done) {
        const ScriptStep *step =
            &g_array_index(child->steps, ScriptStep, child->told++);

        if (step->kind == SCRIPT_OUTPUT) {
            return step;
        }
    }
    return NULL;
}

bool
cell_child_input(Cell *cell, const Event *event)
{
    Child *child = find(cell, event->process.child);
    Input *input = &cell->out->input;
    const ScriptStep *output;

    if (child == NULL || event->process.incarnation != cell->incarnation) {
        return false;
    }
    output = next_output(child);
    input->kind = INPUT_CHILD;
    input->child.token = child->token;
    input->child.exited = output == NULL;
    if (output != NULL) {
        Bytes *bytes = bytes_copy(output->text, strlen(output->text));

        cell_scrap(cell, bytes);
        input->child.status = (int)output->value;
        input->child.bytes = slice_bytes(bytes);
    } else {
        g_assert(child->exited);
        input->child.status = child->status;
        input->child.bytes = slice_of(NULL, 0);
        g_hash_table_remove(cell->children, &input->child.token);
    }
    cell_step(cell);
    return true;
}
