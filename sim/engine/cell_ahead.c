/* SPDX-License-Identifier: Apache-2.0 */
/* Hands several messages to a program at once. For a node in a process of its
 * own, each hand-off takes two context switches, which is much longer than a
 * step. So before a cell hands over a message, it looks for the messages that
 * come next, and hands over all of them. It keeps the effects until the event
 * of each message is handled.
 *
 * The result is the same as without this. The inputs depend only on the events,
 * and no other cell can add one within a window. If an effect could cause an
 * event before the next input, the carrier stops there
 * (control_may_go_on()). */
#include "sim/engine/cell_private.h"
#include "sim/engine/tcp.h"

struct CellAhead {
    Event events[CARRIER_BATCH_MAX];
    Input inputs[CARRIER_BATCH_MAX];
    Effects fx[CARRIER_BATCH_MAX];
    CarrierDeath death;
    unsigned answered; /* inputs whose effects are in fx */
    unsigned taken;    /* of these, how many were used */
    bool died;         /* of the input after those */
};

static bool may_look(const Cell *cell);
static unsigned coming(Cell *cell, const Event *first, SimTime end);
static bool foresee(const Cell *cell, const Event *event, Input *input);

void
cell_look_ahead(Cell *cell, const Event *event, SimTime end)
{
    unsigned count;

    if (!may_look(cell)) {
        return;
    }
    count = coming(cell, event, end);
    if (count > 1) {
        CellAhead *ahead = cell->ahead;

        ahead->taken = 0;
        ahead->died = cell->carrier->ops->step(
                          cell->carrier, ahead->inputs, count, ahead->fx,
                          &ahead->answered, &ahead->death) == 0;
    }
}

/* Only for a program that takes each event at once. If its CPU is slow or
 * paused, or if it has a downlink, events wait and may change their order. */
static bool
may_look(const Cell *cell)
{
    return cell->carrier->ops->batches && cell->up && !cell->paused &&
           cell->block == FACT_BLOCK_NONE && cell->service_time == 0 &&
           cell->cpu == NULL && cell->inbox->length == 0 &&
           cell->downlink == NULL && !cell_knows_answer(cell);
}

/* Returns how many messages follow each other, including @first. Events of the
 * disk and of the cell's own streams come after them. The events stay in the
 * queue. */
static unsigned
coming(Cell *cell, const Event *first, SimTime end)
{
    const Scenario *scenario = cell->world->scenario;
    SimTime disk = MIN(cell->group->disk_sync, cell->group->disk_read);
    SimTime soonest = MIN(MIN(disk, DISK_CACHE_TIME), scenario->stream_retry);
    CellAhead *ahead = cell->ahead;
    unsigned count = 0, popped = 0;

    if (ahead == NULL) {
        cell->ahead = ahead = g_new0(CellAhead, 1);
    }
    end = MIN(end, event_at(first) + MAX(soonest, 1));
    if (foresee(cell, first, &ahead->inputs[0])) {
        count = 1;
    }
    while (count == popped + 1 && count < CARRIER_BATCH_MAX &&
           queue_pop_before(cell->queue, end, &ahead->events[popped])) {
        count += foresee(cell, &ahead->events[popped++], &ahead->inputs[count]);
    }
    for (unsigned i = 0; i < popped; i++) {
        queue_push(cell->queue, &ahead->events[i]);
    }
    for (unsigned i = 0; i < count; i++) {
        ahead->inputs[i].dice = (Dice){cell->dice_key, cell->input_count + i};
    }
    return count;
}

/* Fills in the input that the program will get for @event. Returns false if
 * that cannot be known yet. */
static bool
foresee(const Cell *cell, const Event *event, Input *input)
{
    *input = (Input){.kind = INPUT_MESSAGE,
                     .now = clock_mono(&cell->clock, event_at(event)),
                     .wall = clock_wall(&cell->clock, event_at(event))};
    if (event->kind == EVENT_CHUNK) {
        return tcp_foresee(cell, event, input);
    }
    if (event->kind != EVENT_DATAGRAM) {
        return false;
    }
    input->message.link = link_datagram(event->flags);
    input->message.channel = (Channel)event->datagram.channel;
    input->message.bytes = slice_bytes(event->data);
    return true;
}

bool
cell_knows_answer(const Cell *cell)
{
    const CellAhead *ahead = cell->ahead;

    return ahead != NULL && (ahead->taken < ahead->answered || ahead->died);
}

bool
cell_take_answer(Cell *cell, CarrierDeath *death)
{
    CellAhead *ahead = cell->ahead;
    const Input *input = &cell->out->input;
    const Input *told = &ahead->inputs[ahead->taken];
    Effects empty = cell->out->fx;

    g_assert(input->kind == INPUT_MESSAGE && input->now == told->now &&
             input->dice.counter == told->dice.counter &&
             input->message.bytes.data == told->message.bytes.data);
    if (ahead->taken == ahead->answered) {
        ahead->died = false;
        *death = ahead->death;
        return false;
    }
    cell->out->fx = ahead->fx[ahead->taken];
    ahead->fx[ahead->taken++] = empty; /* so that its memory is used again */
    return true;
}

void
cell_forget_answers(Cell *cell)
{
    CellAhead *ahead = cell->ahead;

    if (ahead != NULL) {
        while (ahead->taken < ahead->answered) {
            effects_reset(&ahead->fx[ahead->taken++]);
        }
        ahead->died = false;
    }
}

void
cell_ahead_free(Cell *cell)
{
    if (cell->ahead != NULL) {
        for (unsigned i = 0; i < CARRIER_BATCH_MAX; i++) {
            effects_clear(&cell->ahead->fx[i]);
        }
        g_clear_pointer(&cell->ahead, g_free);
    }
}
