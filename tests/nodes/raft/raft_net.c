/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the world of raft_net.h, and starts, steps and crashes its nodes. */
#include "tests/nodes/raft/raft_net_private.h"

static void
apply(RaftNet *net, NodeId id, const Effect *effect)
{
    Node *node = &net->nodes[id];
    Input input;

    switch (effect->kind) {
    case EFFECT_SEND:
        raft_net_send_effect(net, id, effect);
        break;
    case EFFECT_TIMER:
        g_hash_table_insert(node->timers, GSIZE_TO_POINTER(effect->timer.id),
                            GSIZE_TO_POINTER(effect->timer.at));
        if (effect->timer.at != SIM_NEVER) {
            input = (Input){.kind = INPUT_TIMER};
            input.timer.id = effect->timer.id;
            raft_net_event_later(net, id,
                                 MAX(effect->timer.at, net->now) - net->now,
                                 input, NULL);
        }
        break;
    case EFFECT_WRITE:
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
    case EFFECT_RENAME:
    case EFFECT_REMOVE:
    case EFFECT_SYNC:
    case EFFECT_READ:
        raft_net_disk_effect(net, id, effect);
        break;
    case EFFECT_OPEN:
        raft_net_open_effect(net, id, effect->stream.link);
        break;
    case EFFECT_CLOSE:
        raft_net_close_effect(net, id, effect->stream.link);
        break;
    case EFFECT_PROBE:
        raft_net_check_probe(net, id, effect);
        break;
    case EFFECT_HALT:
        g_free(node->halted);
        node->halted = g_strndup((const char *)effect->parts[0].data,
                                 effect->parts[0].size);
        break;
    case EFFECT_PAUSE:
    case EFFECT_SPAWN:
    case EFFECT_SIGNAL:
    case EFFECT_LOCAL:
        g_assert_not_reached();
    }
}

static void
step(RaftNet *net, NodeId id, Input *input)
{
    Node *node = &net->nodes[id];

    input->now = net->now;
    input->wall = net->now + node->ahead;
    input->dice.key = 0x5eed0000 + id;
    input->dice.counter = ++net->steps;
    net->program->step(node->node, input, &net->fx);
    for (unsigned i = 0; i < net->fx.count; i++) {
        apply(net, id, &net->fx.items[i]);
    }
    effects_reset(&net->fx);
}

static void
start(RaftNet *net, NodeId id)
{
    Node *node = &net->nodes[id];
    char error[200];
    NodeSetup setup = {
        .self = id, .node_count = net->count, .config = net->config};
    Input input = {.kind = INPUT_START};
    g_autofree FileInfo *files = g_new0(FileInfo, node->files->len + 1);
    LinkId link;

    node->incarnation++;
    node->role = node->term = 0; /* the term need not be durable */
    node->commit = node->applied = 0;
    node->down = false;
    node->node = net->program->make(&setup, error, sizeof(error));
    if (node->node == NULL) {
        g_error("%s", error);
    }
    for (guint i = 0; i < node->files->len; i++) {
        File *file = g_ptr_array_index(node->files, i);

        g_strlcpy(files[i].name, file->name, sizeof(files[i].name));
        files[i].size = file->now->len;
    }
    input.start.incarnation = node->incarnation;
    input.start.files = files;
    input.start.file_count = node->files->len;
    step(net, id, &input);
    /* Its client opens a new stream. */
    frame_clear(&node->replies);
    node->hung_up = false;
    link = link_stream(net->count + 1, CHANNEL_CLIENT, CLIENT_LINK_NUMBER) |
           LINK_ACCEPTED;
    input = (Input){.kind = INPUT_LINK};
    input.link.link = link;
    input.link.state = LINK_UP;
    step(net, id, &input);
}

static void
run_event(RaftNet *net, Event *event)
{
    Node *node = &net->nodes[event->node];

    net->now = event->at;
    if (node->down || event->incarnation != node->incarnation ||
        node->halted != NULL) {
        bytes_unref(event->bytes);
        return;
    }
    if (event->input.kind == INPUT_TIMER) {
        gpointer at = g_hash_table_lookup(
            node->timers, GSIZE_TO_POINTER(event->input.timer.id));

        if (GPOINTER_TO_SIZE(at) != event->at) {
            return; /* replaced or cancelled */
        }
    }
    if (event->input.kind == INPUT_SYNCED) {
        raft_net_end_sync(net, event->node, event->input.synced.token);
    }
    step(net, event->node, &event->input);
    bytes_unref(event->bytes);
}

bool
raft_net_run_until(RaftNet *net, SimTime duration, bool (*until)(RaftNet *))
{
    SimTime end = net->now + duration;

    while (net->heap->len > 0 && g_array_index(net->heap, Event, 0).at <= end) {
        Event event = raft_net_pop(net);

        run_event(net, &event);
        if (until != NULL && until(net)) {
            return true;
        }
    }
    net->now = end;
    return false;
}

void
raft_net_run(RaftNet *net, SimTime duration)
{
    raft_net_run_until(net, duration, NULL);
}

void
raft_net_crash(RaftNet *net, NodeId id)
{
    Node *node = &net->nodes[id];

    g_assert(!node->down);
    net->program->free(node->node);
    node->node = NULL;
    node->down = true;
    node->role = 0;
    g_hash_table_remove_all(node->timers);
    raft_net_disk_crash(node);
    raft_net_break_streams(net, id);
}

void
raft_net_restart(RaftNet *net, NodeId id)
{
    Node *node = &net->nodes[id];

    g_assert(node->down);
    g_clear_pointer(&node->halted, g_free);
    raft_net_disk_restart(node);
    start(net, id);
}

void
raft_net_tell(RaftNet *net, NodeId id, Input input)
{
    step(net, id, &input);
}

void
raft_net_clock(RaftNet *net, NodeId id, SimTime ahead)
{
    net->nodes[id].ahead = ahead;
}

void
raft_net_delays(RaftNet *net, SimTime message, SimTime sync)
{
    net->message_delay = message;
    net->sync_delay = sync;
}

const char *
raft_net_halted(const RaftNet *net, NodeId id)
{
    return net->nodes[id].halted;
}

RaftNet *
raft_net_new(const NodeProgram *program, unsigned count, const char *config)
{
    RaftNet *net = g_new0(RaftNet, 1);

    g_assert(count >= 1 && count <= RAFT_NET_NODES_MAX);
    net->program = program;
    net->count = count;
    net->config = g_strdup(config);
    net->heap = g_array_new(FALSE, FALSE, sizeof(Event));
    net->message_delay = SIM_MS;
    net->sync_delay = SIM_MS / 2;
    net->answers =
        g_hash_table_new_full(NULL, NULL, NULL, raft_net_answer_free);
    net->leaders = g_hash_table_new(NULL, NULL);
    net->applied = g_array_new(FALSE, TRUE, sizeof(LogEntry));
    net->digests = g_array_new(FALSE, TRUE, sizeof(uint64_t));
    effects_init(&net->fx);
    for (unsigned i = 1; i <= count; i++) {
        Node *node = &net->nodes[i];

        node->files = g_ptr_array_new_with_free_func(raft_net_file_free);
        node->waiting = g_array_new(FALSE, FALSE, sizeof(Waiting));
        node->syncing = g_array_new(FALSE, FALSE, sizeof(Syncing));
        node->held = g_array_new(FALSE, FALSE, sizeof(Token));
        node->streams = g_array_new(FALSE, FALSE, sizeof(LinkId));
        node->timers = g_hash_table_new(NULL, NULL);
        frame_init(&node->replies, SIZE_MAX / 2);
    }
    for (unsigned i = 1; i <= count; i++) {
        start(net, i);
    }
    return net;
}

void
raft_net_free(RaftNet *net)
{
    while (net->heap->len > 0) {
        Event event = raft_net_pop(net);

        bytes_unref(event.bytes);
    }
    for (unsigned i = 1; i <= net->count; i++) {
        Node *node = &net->nodes[i];

        if (!node->down) {
            raft_net_crash(net, i);
        }
        g_free(node->halted);
        g_ptr_array_unref(node->files);
        g_array_unref(node->waiting);
        g_array_unref(node->syncing);
        g_array_unref(node->held);
        g_array_unref(node->streams);
        g_hash_table_unref(node->timers);
        frame_clear(&node->replies);
    }
    while (net->heap->len > 0) {
        Event event = raft_net_pop(net);

        bytes_unref(event.bytes);
    }
    g_array_unref(net->heap);
    g_hash_table_unref(net->answers);
    g_hash_table_unref(net->leaders);
    g_array_unref(net->applied);
    g_array_unref(net->digests);
    effects_clear(&net->fx);
    g_free(net->config);
    g_free(net->violation);
    g_free(net);
}
