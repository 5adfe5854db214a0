/* SPDX-License-Identifier: Apache-2.0 */
/* The world's part in shared volumes (sim/util/mount_wire.h). It passes each
 * change on after network.floor, before any packet of the same step arrives.
 * The packets are read from records, so their order does not depend on the
 * workers. */
#include "sim/linux/containers/containers.h"

#include <string.h>

#include "sim/util/mount_wire.h"
#include "sim/scenario/scenario_mounts.h"

/* Further packets go into another input. */
#define INPUT_ENOUGH (256u << 10)

typedef struct SharedVolume {
    GByteArray *log;
    bool *joined;   /* by host */
    GQueue writers; /* hosts; the first has the right, and the others want it */
    bool granted, recalled; /* the first writer has got these packets */
} SharedVolume;

typedef struct WorldVolumes {
    const CellWorld *shared;
    Queue *queue;
    SharedVolume *all;
    unsigned count;
    GByteArray **unsent;             /* by host */
    SimTime at;                      /* when the unsent packets arrive */
    uint64_t boots[NODE_ID_MAX + 1]; /* Cell.boot, as of the latest record */
    uint64_t seq;
} WorldVolumes;

static void
flush(WorldVolumes *volumes, NodeId host)
{
    const Cell *cell = volumes->shared->cells[host];
    GByteArray *packets = volumes->unsent[host];
    /* After the run, a visit may have taken one cell ahead. The copy 1 keeps
     * the key apart from those of the world's other events. */
    Event event = event_key(MAX(volumes->at, cell->now + 1), host,
                            EVENT_CLASS_WORLD, 0, volumes->seq++, 1);

    event.kind = EVENT_VOLUME;
    event.local.channel = MOUNT_CHANNEL;
    event.local.boot = volumes->boots[host];
    event.data = bytes_copy(packets->data, packets->len);
    queue_push(volumes->queue, &event);
    g_byte_array_set_size(packets, 0);
}

static void
post(WorldVolumes *volumes, NodeId host, const void *packet, size_t size)
{
    if (g_byte_array_append(volumes->unsent[host], packet, (guint)size)->len >=
        INPUT_ENOUGH) {
        flush(volumes, host);
    }
}

static void
tell(WorldVolumes *volumes, NodeId host, MountPacketKind kind, unsigned number)
{
    post(volumes, host, &(MountPacket){sizeof(MountPacket), kind, number, 0},
         sizeof(MountPacket));
}

static void
append(WorldVolumes *volumes, unsigned number, NodeId author, Slice packet)
{
    SharedVolume *volume = &volumes->all[number];

    g_byte_array_append(volume->log, packet.data, (guint)packet.size);
    for (NodeId host = 1; host <= volumes->shared->host_count; host++) {
        if (volume->joined[host] && host != author) {
            post(volumes, host, packet.data, packet.size);
        }
    }
}

/* Removes @done, which may be 0, from the writers, and serves the others. */
static void
pass_right(WorldVolumes *volumes, unsigned number, NodeId done)
{
    SharedVolume *volume = &volumes->all[number];
    NodeId first;

    if (g_queue_peek_head(&volume->writers) == GUINT_TO_POINTER(done)) {
        volume->granted = volume->recalled = false;
    }
    g_queue_remove(&volume->writers, GUINT_TO_POINTER(done));
    first = GPOINTER_TO_UINT(g_queue_peek_head(&volume->writers));
    if (first != 0 && !volume->granted) {
        volume->granted = true;
        tell(volumes, first, MOUNT_GRANT, number);
    }
    if (volume->writers.length > 1 && !volume->recalled) {
        volume->recalled = true;
        tell(volumes, first, MOUNT_RECALL, number);
    }
}

static void
leave(WorldVolumes *volumes, unsigned number, NodeId host)
{
    MountPacket gone = {sizeof gone, MOUNT_GONE, number, host};

    if (volumes->all[number].joined[host]) {
        volumes->all[number].joined[host] = false;
        append(volumes, number, host, slice_of(&gone, sizeof gone));
        pass_right(volumes, number, host);
    }
}

static void
receive(WorldVolumes *volumes, NodeId host, Slice bytes)
{
    SharedVolume *volume;
    MountPacket packet, old;

    g_assert(bytes.size >= sizeof packet);
    memcpy(&packet, bytes.data, sizeof packet);
    g_assert(packet.size == bytes.size && packet.volume < volumes->count);
    volume = &volumes->all[packet.volume];
    switch (packet.kind) {
    case MOUNT_JOIN:
        leave(volumes, packet.volume, host);
        volume->joined[host] = true;
        for (size_t at = 0; at < volume->log->len; at += old.size) {
            memcpy(&old, volume->log->data + at, sizeof old);
            post(volumes, host, volume->log->data + at, old.size);
        }
        tell(volumes, host, MOUNT_JOINED, packet.volume);
        break;
    case MOUNT_WANT:
        g_queue_push_tail(&volume->writers, GUINT_TO_POINTER(host));
        pass_right(volumes, packet.volume, 0);
        break;
    case MOUNT_RELEASE:
        g_assert(volume->recalled &&
                 g_queue_peek_head(&volume->writers) == GUINT_TO_POINTER(host));
        pass_right(volumes, packet.volume, host);
        break;
    default:
        g_assert(packet.kind == MOUNT_CHANGE);
        append(volumes, packet.volume, host, bytes);
    }
}

static void
observe(World *world, const Record *record)
{
    WorldVolumes *volumes = world->plugin_state->volumes;
    const CellWorld *shared = volumes->shared;
    NodeId id = event_cell(record->event);

    volumes->at = event_at(record->event) + shared->scenario->floor;
    /* A node with a new image boots without a power loss. */
    if (record->input != NULL && record->input->kind == INPUT_START &&
        record->input->start.incarnation == shared->cells[id]->boot) {
        volumes->boots[id] = shared->cells[id]->boot;
        for (unsigned i = 0; i < volumes->count; i++) {
            leave(volumes, i, id);
        }
    }
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_LOCAL && effect->local.to == MOUNT_CHANNEL &&
            shared->cells[id]->carrier->has_kernel) {
            receive(volumes, id, record_payload(effect));
        }
    }
    /* Only the world cuts the power, and no cell is ahead of its events. */
    for (NodeId host = 1; id == 0 && host <= shared->host_count; host++) {
        for (unsigned i = 0; !shared->cells[host]->up && i < volumes->count;
             i++) {
            leave(volumes, i, host);
        }
    }
    for (NodeId host = 1; host <= shared->host_count; host++) {
        if (volumes->unsent[host]->len > 0) {
            flush(volumes, host);
        }
    }
}

void
world_volumes_free(WorldVolumes *volumes)
{
    for (unsigned i = 0; i < volumes->count; i++) {
        g_byte_array_unref(volumes->all[i].log);
        g_queue_clear(&volumes->all[i].writers);
        g_free(volumes->all[i].joined);
    }
    for (NodeId host = 1; host <= volumes->shared->host_count; host++) {
        g_byte_array_unref(volumes->unsent[host]);
    }
    g_free(volumes->all);
    g_free(volumes->unsent);
    g_free(volumes);
}

void
world_volumes_begin(World *world)
{
    static const WorldPart part = {
        .rank = 10, .observe = observe, .sees_skipped = true};
    const CellWorld *shared = world->shared;
    g_autoptr(GPtrArray) names = scenario_mounts_volumes(shared->scenario);
    WorldVolumes *volumes;

    if (names->len == 0) {
        return;
    }
    volumes = g_new(WorldVolumes, 1);
    *volumes = (WorldVolumes){
        shared, world->queue, g_new0(SharedVolume, names->len), names->len,
        .unsent = g_new0(GByteArray *, shared->host_count + 1)};
    for (unsigned i = 0; i < volumes->count; i++) {
        volumes->all[i].log = g_byte_array_new();
        volumes->all[i].joined = g_new0(bool, shared->host_count + 1);
    }
    for (NodeId host = 1; host <= shared->host_count; host++) {
        volumes->unsent[host] = g_byte_array_new();
    }
    world->plugin_state->volumes = volumes;
    world->short_windows = true;
    world_set_part(world, &part, true);
}
