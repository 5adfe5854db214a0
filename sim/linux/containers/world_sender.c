/* SPDX-License-Identifier: Apache-2.0 */
/* Each request has a cell of its own with the caller's id. That cell gets the
 * events of one connection, and its carrier is the program below. */
#include "sim/linux/containers/world_sender.h"

#include "sim/linux/containers/containers.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/requests/conversation.h"

/* Linux chooses lower ports. */
#define FIRST_PORT 61000u

typedef struct Sender {
    Carrier carrier;
    LinkId link;
    PortsOpening opening;
    Conversation *conversation;
    bool answered;
} Sender;

static void
on_message(void *data, bool from_server, const ReaderMessage *message)
{
    ((Sender *)data)->answered |= from_server && !message->one_way;
}

static unsigned
step(Carrier *carrier, const Input *input, unsigned count, Effects *fx,
     G_GNUC_UNUSED unsigned *done, G_GNUC_UNUSED CarrierDeath *death)
{
    Sender *self = (Sender *)carrier;

    g_assert(count == 1 && !self->answered);
    if (input->kind == INPUT_LOCAL) {
        if (self->opening.link != 0) {
            self->opening.link = self->link;
            effects_local(fx, CHANNEL_TCP,
                          slice_of(&self->opening, sizeof self->opening));
        } else {
            effects_open(fx, self->link);
        }
        effects_send(fx, self->link, CHANNEL_TCP, &input->local.bytes, 1);
        conversation_feed(self->conversation, false, input->local.bytes);
    } else if (input->kind == INPUT_MESSAGE) {
        conversation_feed(self->conversation, true, input->message.bytes);
    }
    if (self->answered ||
        (input->kind == INPUT_LINK && input->link.state != LINK_UP)) {
        effects_close(fx, self->link);
    }
    return 1;
}

static void
free_sender(Carrier *carrier)
{
    conversation_free(((Sender *)carrier)->conversation);
    g_free(carrier);
}

/* Returns a new cell, and the @event with which it sends @bytes. */
static Cell *
add_sender(World *world, const Exchange *like, Slice bytes, Event *event)
{
    static const CarrierOps ops = {"sender", .step = step, .free = free_sender};
    Cell *host = world->shared->cells[like->caller], *cell;
    unsigned number = g_slist_length(host->senders);
    Sender *self = g_new(Sender, 1);

    g_assert(ports_is_tcp(like->link) && bytes.size > 0);
    g_assert(FIRST_PORT + number <= UINT16_MAX);
    *self = (Sender){{.ops = &ops},
                     ports_stream(like->service, ports_target(like->link),
                                  (uint16_t)(FIRST_PORT + number)),
                     like->opening,
                     .conversation = conversation_new(on_message, self)};
    cell = cell_new(world->shared, like->caller, &self->carrier, NULL, true);
    cell->up = cell->powered = true;
    cell->queue = world->queue;
    /* No other cell with this id gives its events these numbers. */
    cell->next_seq = (uint64_t)(FIRST_PORT + number) << 24;
    host->senders = g_slist_prepend(host->senders, cell);
    event->kind = EVENT_VISIT;
    event->local.link = cell->only_link = self->link;
    event->data = bytes_copy(bytes.data, bytes.size);
    return cell;
}

void
world_sender_send(World *world, const Exchange *like, Slice bytes)
{
    Event event = event_key(world_visit_now(world), like->caller,
                            EVENT_CLASS_LINK, 0, 0, 0);
    Cell *cell = add_sender(world, like, bytes, &event);

    cell_forget(cell);
    (void)cell_handle(cell, &event);
    world_observe(world, &cell->out->record);
    cell_forget(cell);
}

/* The kernel of the tests sends the copy, and holds them until it has ended. */
static bool
order_twin(World *world, const Exchange *root, bool after)
{
    const GPtrArray *all = world_requests_all(world);
    TapOrder order = {TAP_TWIN, .tap = (uint32_t)root->from.tap};

    if ((root->from.flags & (after ? TAP_TWO_WAYS : TAP_TWINS)) == 0) {
        return false;
    }
    for (unsigned i = root->number; i < all->len; i++) {
        order.kind =
            ((Exchange *)all->pdata[i])->resent ? TAP_TWIN_ENDS : order.kind;
    }
    world_sender_order(world, root->caller, order,
                       after && root->end == EXCHANGE_WAITS ? slice_text("")
                                                            : root->request);
    return true;
}

bool
world_sender_twin(World *world, const Exchange *root, bool after)
{
    Event event = {0};
    Cell *cell;

    if (root->request.size == 0 || root->from.tap != 0) {
        return root->request.size > 0 && order_twin(world, root, after);
    }
    cell = add_sender(world, root, root->request, &event);
    cell_emit(cell, cell->id, EVENT_CLASS_LINK, world->now + 1, cell_seq(cell),
              0, &event);
    return true;
}

void
world_sender_order(World *world, NodeId host, TapOrder order, Slice bytes)
{
    g_autoptr(GByteArray) all = g_byte_array_new();
    Cell *cell = world->shared->cells[host];

    g_byte_array_append(all, (const guint8 *)&order, sizeof order);
    g_byte_array_append(all, bytes.data, (guint)bytes.size);
    cell_emit(cell, host, EVENT_CLASS_WORLD, world_visit_now(world) + 1,
              cell_seq(cell), 0,
              &(Event){.kind = EVENT_VISIT,
                       .local.channel = TAP_CHANNEL,
                       .data = bytes_copy(all->data, all->len)});
}
