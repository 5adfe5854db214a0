/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the effects of a step on clock, disk and network, at once or when
 * the token that they wait for is durable. Everything that a program queues,
 * sends or writes passes here. */
#include "sim/engine/cell_private.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/ports.h"
#include "nodes/scripts/maelstrom_wire.h"
#include "sim/engine/cell_cpu.h"
#include "sim/engine/tcp.h"
#include "sim/util/mount_wire.h"

/* The first TIMERS_FEW timers of a cell are searched linearly. */
#define TIMERS_FEW 8u

static bool is_due(Cell *cell, const Effect *effect, uint64_t seq);
COLD static void hide_probes(Effects *fx);
static Token *issued(Cell *cell, Token token);
static void carry_out(Cell *cell, Effect *effect, uint64_t seq);
static void send(Cell *cell, Effect *effect, uint64_t seq);
COLD static void hold(Cell *cell, GArray *list, CellHeld held);
static Bytes *whole(Effect *effect, size_t size);
static void set_timer(Cell *cell, TimerId id, SimTime mono, uint64_t seq);
static unsigned timer_slot(Cell *cell, TimerId id);
static void change_disk(Cell *cell, Effect *effect);
static bool token_failed(const Cell *cell, Token token);
static void wait_for(Cell *cell, const Effect *effect, uint64_t seq);
static void release(Cell *cell, CellWaiting *waiting);

void
cell_effects_apply(Cell *cell)
{
    uint64_t probes = 0;
    bool delayed = false; /* a probe has a token */

    for (unsigned i = 0; i < cell->out->fx.count; i++) {
        Effect *effect = &cell->out->fx.items[i];
        uint64_t seq;

        if (effect->kind == EFFECT_PROBE) {
            /* A probe takes no number, so that it changes no digest. */
            if (RARE(effect->after != 0)) {
                if (cell->up && is_due(cell, effect, 0)) {
                    effect->after = 0;
                }
                delayed = true;
            }
            probes |= record_probe_bit(effect->probe.id);
            continue;
        }
        if (!cell->up) {
            continue; /* it has halted, or an effect was invalid */
        }
        seq = cell_seq(cell);
        if (effect->kind == EFFECT_SYNC) {
            *issued(cell, effect->sync.token) = effect->sync.token;
        }
        if (effect->after == 0 || is_due(cell, effect, seq)) {
            carry_out(cell, effect, seq);
        }
    }
    if (RARE(delayed)) {
        hide_probes(&cell->out->fx);
    }
    cell->out->record.absent_probes = ~probes;
}

/* Returns true if the token of @effect is durable already. Keeps the effect if
 * the token is pending. */
static bool
is_due(Cell *cell, const Effect *effect, uint64_t seq)
{
    if (cell_token_pending(cell, effect->after)) {
        wait_for(cell, effect, seq);
        return false;
    }
    if (RARE(effect->after > *issued(cell, effect->after))) {
        cell_nonsense(cell,
                      "an effect waits for token %" PRIu64
                      ", but no SYNC before it has that token",
                      effect->after);
        return false;
    }
    return !token_failed(cell, effect->after);
}

/* Observers take each probe in a record as stated. So this removes the probes
 * that wait or were dropped. */
static void
hide_probes(Effects *fx)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < fx->count; i++) {
        if (fx->items[i].kind != EFFECT_PROBE || fx->items[i].after == 0) {
            fx->items[kept++] = fx->items[i];
        }
    }
    fx->count = kept;
}

void
cell_effects_show_probes(Cell *cell)
{
    CellOutput *out = cell->out;
    unsigned shown = 0;

    for (unsigned i = 0; i < out->released->len; i++) {
        CellWaiting *one = &g_array_index(out->released, CellWaiting, i);
        const Effect *waited = &one->effect;
        Effect probe;

        if (waited->kind != EFFECT_PROBE || waited->after != 0) {
            continue;
        }
        probe = *effects_probe(&out->fx, waited->probe.id, waited->probe.values,
                               waited->probe.count, slice_bytes(one->bytes));
        memmove(out->fx.items + shown + 1, out->fx.items + shown,
                (out->fx.count - 1 - shown) * sizeof(Effect));
        out->fx.items[shown++] = probe;
        out->record.absent_probes &= ~record_probe_bit(probe.probe.id);
    }
}

static Token *
issued(Cell *cell, Token token)
{
    return &cell->issued[token >> 56 & CHANNEL_MAX];
}

static void
carry_out(Cell *cell, Effect *effect, uint64_t seq)
{
    Fact *fact;

    g_assert(cell->up);
    switch (effect->kind) {
    case EFFECT_SEND:
        send(cell, effect, seq);
        break;
    case EFFECT_TIMER:
        set_timer(cell, effect->timer.id, effect->timer.at, seq);
        break;
    case EFFECT_WRITE:
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
    case EFFECT_RENAME:
    case EFFECT_REMOVE:
        change_disk(cell, effect);
        break;
    case EFFECT_SYNC:
        cell_cpu_sync(cell->cpu, cell->carrier->has_kernel);
        cell_disk_start_sync(cell, effect, seq);
        break;
    case EFFECT_READ:
        cell_disk_start_read(cell, effect, seq);
        break;
    case EFFECT_OPEN:
        if (link_peer(effect->stream.link) == 0 ||
            link_peer(effect->stream.link) > cell->world->host_count) {
            cell_nonsense(cell, "opened a stream to host %u of %u",
                          link_peer(effect->stream.link),
                          cell->world->host_count);
            break;
        }
        tcp_open(cell, effect->stream.link, seq);
        break;
    case EFFECT_CLOSE:
        tcp_close(cell, effect->stream.link, seq);
        break;
    case EFFECT_PAUSE:
        tcp_pause(cell, effect->stream.link, effect->stream.paused);
        break;
    case EFFECT_HALT:
        if (!cell_runs(cell)) {
            cell_end_process(cell); /* FACT_CRASH has told of this end */
            break;
        }
        fact = cell_fact(cell, FACT_HALT);
        if (effect->part_count > 0) {
            Bytes *text = bytes_new(effect->parts[0].size + 1);

            memcpy(text->data, effect->parts[0].data, effect->parts[0].size);
            text->data[effect->parts[0].size] = '\0';
            fact->text = (const char *)text->data;
            cell_scrap(cell, text);
        }
        cell_end_process(cell);
        break;
    case EFFECT_SPAWN:
        cell_child_spawn(cell, effect);
        break;
    case EFFECT_SIGNAL:
        cell_child_signal(cell, effect->child.token, effect->child.number);
        break;
    case EFFECT_LOCAL:
        /* The world reads the packets of volumes from the record. */
        if ((effect->local.to == MOUNT_CHANNEL &&
             cell->world->scenario->expect.commands) ||
            tcp_ports_effect(cell, effect)) {
            break;
        }
        cell_nonsense(cell, "a LOCAL effect for channel %u left its member",
                      effect->local.to);
        break;
    case EFFECT_PROBE:
        effect->after = 0; /* for cell_effects_show_probes() */
        break;
    default:
        cell_nonsense(cell, "effect of unknown kind %d", (int)effect->kind);
        break;
    }
}

static void
send(Cell *cell, Effect *effect, uint64_t seq)
{
    LinkId link = effect->send.link;
    NodeId peer = link_peer(link);
    size_t size = effects_parts_size(effect);
    Bytes *bytes;

    if (peer == 0 || peer > cell->world->host_count) {
        cell_nonsense(cell, "sent to host %u of %u", peer,
                      cell->world->host_count);
        return;
    }
    if (!link_is_stream(link) &&
        size > maelstrom_wire_datagram_max(effect->send.channel)) {
        cell_nonsense(cell, "sent a datagram of %zu bytes, more than %u", size,
                      maelstrom_wire_datagram_max(effect->send.channel));
        return;
    }
    cell_cpu_send(cell->cpu, link, size);
    bytes = whole(effect, size);
    if (link_is_stream(link)) {
        cell_scrap(cell, bytes_ref(bytes)); /* the stream may drop it now */
        tcp_send(cell, link, effect->send.channel, seq, bytes);
    } else if (RARE((cell->block & FACT_BLOCK_SEND) != 0)) {
        cell->unsent_count++;
        hold(cell, cell->unsent,
             (CellHeld){peer, effect->send.channel, seq, bytes});
    } else {
        cell_effects_datagram(cell, peer, effect->send.channel, seq, bytes);
    }
}

static void
hold(Cell *cell, GArray *list, CellHeld held)
{
    Fact *fact = cell_fact(cell, FACT_HELD);

    cell_scrap(cell, bytes_ref(held.bytes)); /* a HALT forgets held ones */
    g_array_append_val(list, held);
    fact->link = link_datagram(held.peer);
    fact->channel = held.channel;
    fact->message = (uint64_t)cell->id << 40 | held.seq;
    fact->bytes = slice_bytes(held.bytes);
    fact->value = list == cell->unsent ? FACT_HELD_BLOCK : FACT_HELD_CLOG;
}

/* Returns the bytes to send in one buffer, which the caller must release. The
 * effect refers to the same buffer from now on, so that its hash is computed
 * once for both ends. */
static Bytes *
whole(Effect *effect, size_t size)
{
    Bytes *bytes;

    if (effect->part_count == 1 && effect->parts[0].owner != NULL &&
        effect->parts[0].size == effect->parts[0].owner->size) {
        return bytes_ref(effect->parts[0].owner);
    }
    bytes = bytes_new(size);
    effects_parts_gather(effect, bytes->data);
    if (effect->part_count > 0) {
        effect->parts[0] = slice_bytes(bytes);
        effect->part_count = 1;
    }
    return bytes;
}

/* On a smooth way there and back, TCP only keeps single packets in order. */
static bool
is_rough(const Cell *cell, NodeId peer, CellLink *way)
{
    return cell_link_is_rough(way->link.config) || way->downlink != 0 ||
           (way->peer != 0 &&
            (cell_link_cut_back(cell, peer, way) ||
             (way->back != NULL && cell_link_is_rough(way->back))));
}

/* Decides the fate of a datagram and queues its copies. Takes @bytes. */
void
cell_effects_datagram(Cell *cell, NodeId peer, Channel channel, uint64_t seq,
                      Bytes *bytes)
{
    bool as_live = cell_sends_as_live(cell, channel);
    CellLink *way = cell_link_for_datagram(cell, peer, bytes->size, as_live);
    PartitionVerdict verdict = cell_link_check(cell, peer, way);
    Fact *fact;

    g_assert(peer >= 1 && peer <= cell->world->host_count);
    if (verdict == PARTITION_HELD) {
        hold(cell, cell->held, (CellHeld){peer, channel, seq, bytes});
        return;
    }
    if (way != NULL &&
        RARE(bytes->size > LINK_SEGMENT_SIZE || way->uses_tcp ||
             verdict == PARTITION_CUT || way->dial != NULL ||
             cell->uplink.rate != 0 ||
             (as_live && is_rough(cell, peer, way))) &&
        tcp_datagram_send(cell, way, (CellHeld){peer, channel, seq, bytes})) {
        return;
    }
    fact = cell_fact(cell, FACT_SEND);
    fact->link = link_datagram(peer);
    fact->channel = channel;
    fact->message = (uint64_t)cell->id << 40 | seq;
    fact->bytes = slice_bytes(bytes);
    cell_scrap(cell, bytes);
    if (way == NULL) {
        fact->fate = (Fate){.drop = FATE_NO_LINK, .fragments = 1};
    } else if (verdict == PARTITION_CUT) {
        link_refuse(&way->link, FATE_PARTITION, &fact->fate);
    } else {
        link_send(&way->link, cell->now, bytes->size, &way->streams,
                  &fact->fate);
        if (cell->world->scenario->checksums) {
            fate_verify(&fact->fate);
        }
    }
    cell_fate_known(cell, fact);
    for (unsigned copy = 0; copy < fact->fate.copy_count; copy++) {
        FateCopy *one = &fact->fate.copies[copy];
        Event event = {.kind = EVENT_DATAGRAM,
                       .datagram.message = fact->message,
                       .datagram.channel = channel};

        one->at = MAX(one->at, cell->now + cell->world->scenario->floor);
        one->at = cell_explored(cell, one->at, seq);
        if (as_live && channel != CHANNEL_UDP && way != NULL &&
            way->peer != 0) {
            one->at = way->ordered_at = MAX(one->at, way->ordered_at);
        }
        if (one->corrupt && bytes->size > 0) {
            Bytes *damaged = bytes_copy(bytes->data, bytes->size);
            uint64_t bit = one->bit % (bytes->size * 8);

            damaged->data[bit / 8] ^= (uint8_t)(1u << bit % 8);
            event.data = damaged;
        } else {
            event.data = bytes_ref(bytes);
        }
        cell_emit(cell, peer, EVENT_CLASS_MESSAGE, one->at, seq, copy, &event);
    }
}

static void
set_timer(Cell *cell, TimerId id, SimTime mono, uint64_t seq)
{
    unsigned slot = timer_slot(cell, id);
    CellTimer *timer = &g_array_index(cell->timers, CellTimer, slot);

    timer->mono_at = mono;
    timer->seq = seq;
    timer->retimed = false;
    if (mono == SIM_NEVER) {
        timer->at = SIM_NEVER;
        return;
    }
    timer->at = MAX(clock_when(&cell->clock, mono), cell->now + 1);
    if (G_UNLIKELY(cell->fault_drift != 0)) {
        /* True if the drift changes the time by a nanosecond or more. */
        timer->retimed = (unsigned __int128)(timer->at - cell->now) *
                             (uint64_t)llabs(cell->fault_drift) >=
                         1000000000u;
    }
    if (timer->at != SIM_NEVER) {
        timer->at = cell_explored(cell, timer->at, seq);
    }
    if (timer->at < timer->queued_at) {
        Event event = {
            .kind = EVENT_TIMER, .timer.slot = slot, .timer.boot = cell->boot};

        timer->queued_at = timer->at;
        cell_emit(cell, cell->id, EVENT_CLASS_TIMER, timer->at, seq, 0, &event);
    }
}

/* Returns the place of timer @id in cell->timers. Adds a new timer there. */
static unsigned
timer_slot(Cell *cell, TimerId id)
{
    unsigned count = cell->timers->len;
    void *key = GSIZE_TO_POINTER(id);
    void *found;

    for (unsigned slot = 0; slot < MIN(count, TIMERS_FEW); slot++) {
        if (g_array_index(cell->timers, CellTimer, slot).id == id) {
            return slot;
        }
    }
    if (g_hash_table_lookup_extended(cell->timer_slots, key, NULL, &found)) {
        return GPOINTER_TO_UINT(found);
    }
    g_hash_table_insert(cell->timer_slots, key, GUINT_TO_POINTER(count));
    g_array_append_vals(cell->timers,
                        &(CellTimer){.id = id, .queued_at = SIM_NEVER}, 1);
    return count;
}

static void
change_disk(Cell *cell, Effect *effect)
{
    const char *file = effect->disk.file;
    bool astray = false;
    Fact *fact;

    /* The carrier has checked the names with control_effect_wrong(). */
    if (cell->disk == NULL) {
        cell_nonsense(cell, "changed a file without having a disk");
        return;
    }
    disk_age(cell->disk, cell->now);
    fact = cell_fact(cell, FACT_WRITE);
    fact->file = disk_path(cell->disk, file);
    switch (effect->kind) {
    case EFFECT_WRITE:
        if (effect->part_count > 1) {
            /* Joins the parts, so that all observers see one piece. */
            size_t size = effects_parts_size(effect);
            uint8_t *gathered = effects_alloc(&cell->out->fx, size);

            effects_parts_gather(effect, gathered);
            effect->parts[0] = slice_of(gathered, size);
            effect->part_count = 1;
        }
        fact->offset = effect->disk.offset;
        if (effect->part_count > 0) {
            fact->bytes = effect->parts[0];
            fact->size = fact->bytes.size;
        }
        cell_cpu_write(cell->cpu, fact->size);
        astray = disk_write(cell->disk, file, effect->disk.offset,
                            effect->parts, effect->part_count);
        cell_disk_name_paths(cell, fact);
        break;
    case EFFECT_TRUNCATE:
        fact->kind = FACT_TRUNCATE;
        fact->size = effect->disk.size;
        disk_truncate(cell->disk, file, effect->disk.size);
        break;
    case EFFECT_ALLOCATE:
        fact->kind = FACT_ALLOCATE;
        fact->size = effect->disk.size;
        disk_allocate(cell->disk, file, effect->disk.size);
        break;
    case EFFECT_RENAME:
        fact->kind = FACT_RENAME;
        fact->to = effect->disk.to;
        disk_rename(cell->disk, file, effect->disk.to);
        break;
    default:
        fact->kind = FACT_REMOVE;
        disk_remove(cell->disk, file);
        break;
    }
    if (astray) {
        cell_damaged(cell, FAULT_DISK_MISDIRECT);
    }
}

bool
cell_token_pending(const Cell *cell, Token token)
{
    if (cell_disk_syncs(cell, token)) {
        return true;
    }
    /* The SYNC with this token may itself wait for another one. */
    for (unsigned i = 0; i < cell->waiting->len; i++) {
        const Effect *effect =
            &g_array_index(cell->waiting, CellWaiting, i).effect;

        if (effect->kind == EFFECT_SYNC && effect->sync.token == token) {
            return true;
        }
    }
    return false;
}

static bool
token_failed(const Cell *cell, Token token)
{
    for (unsigned i = 0; i < cell->failed_tokens->len; i++) {
        if (g_array_index(cell->failed_tokens, Token, i) == token) {
            return true;
        }
    }
    return false;
}

/* Keeps a copy of @effect until its token is durable. */
static void
wait_for(Cell *cell, const Effect *effect, uint64_t seq)
{
    CellWaiting waiting = {effect->after, seq,          *effect,
                           NULL,          {NULL, NULL}, NULL};
    size_t size = effects_parts_size(effect);
    uint8_t *out;

    g_assert(cell->up && effect->after != 0);
    if (effect->kind == EFFECT_WRITE || effect->kind == EFFECT_TRUNCATE ||
        effect->kind == EFFECT_ALLOCATE || effect->kind == EFFECT_RENAME ||
        effect->kind == EFFECT_REMOVE || effect->kind == EFFECT_READ) {
        waiting.names[0] = g_strdup(effect->disk.file);
        waiting.effect.disk.file = waiting.names[0];
        if (effect->kind == EFFECT_RENAME) {
            waiting.names[1] = g_strdup(effect->disk.to);
            waiting.effect.disk.to = waiting.names[1];
        }
    }
    waiting.bytes = bytes_new(size);
    out = waiting.bytes->data;
    effects_parts_gather(effect, out);
    if ((effect->kind == EFFECT_SYNC || effect->kind == EFFECT_SPAWN) &&
        effect->part_count > 0) {
        waiting.parts = g_new0(Slice, effect->part_count);
        for (unsigned i = 0; i < effect->part_count; i++) {
            waiting.parts[i] = slice_of(out, effect->parts[i].size);
            out += effect->parts[i].size;
        }
    }
    g_array_append_val(cell->waiting, waiting);
}

/* Carries out the effects that waited for @token, which is durable. If @ok is
 * false, its SYNC failed: drops them. */
void
cell_effects_release(Cell *cell, Token token, bool ok)
{
    unsigned first = cell->out->released->len;
    unsigned kept = 0;
    unsigned last;

    for (unsigned i = 0; i < cell->waiting->len; i++) {
        CellWaiting *one = &g_array_index(cell->waiting, CellWaiting, i);

        if (one->after == token) {
            g_array_append_val(cell->out->released, *one);
        } else {
            g_array_index(cell->waiting, CellWaiting, kept++) = *one;
        }
    }
    g_array_set_size(cell->waiting, kept);
    last = cell->out->released->len;
    for (unsigned i = first; ok && i < cell->out->released->len && cell->up;
         i++) {
        CellWaiting *one = &g_array_index(cell->out->released, CellWaiting, i);

        release(cell, one);
    }
    /* If one of them is a SYNC, the effects that wait for it are dropped as
     * well. */
    for (unsigned i = first; !ok && i < last; i++) {
        Effect *effect =
            &g_array_index(cell->out->released, CellWaiting, i).effect;

        if (effect->kind == EFFECT_SYNC) {
            Token dropped = effect->sync.token;

            g_array_append_val(cell->failed_tokens, dropped);
            cell_effects_release(cell, dropped, false);
        }
    }
}

static void
release(Cell *cell, CellWaiting *waiting)
{
    Effect *effect = &waiting->effect;
    Slice bytes = slice_bytes(waiting->bytes);

    effect->parts = waiting->parts;
    if (effect->kind != EFFECT_SYNC && effect->kind != EFFECT_SPAWN) {
        effect->parts = &bytes;
        effect->part_count = 1;
    }
    /* Nobody reads the parts later. NOLINTNEXTLINE(*StackAddressEscape) */
    carry_out(cell, effect, waiting->seq);
}

void
cell_effects_drop_stream(Cell *cell, LinkId link)
{
    g_assert(link_is_stream(link));
    for (unsigned i = cell->waiting->len; i-- > 0;) {
        CellWaiting *one = &g_array_index(cell->waiting, CellWaiting, i);

        if (effects_uses_link(&one->effect, link)) {
            cell_effects_waiting_clear(one);
            g_array_remove_index(cell->waiting, i);
        }
    }
}

void
cell_effects_waiting_clear(CellWaiting *waiting)
{
    bytes_unref(waiting->bytes);
    g_free(waiting->names[0]);
    g_free(waiting->names[1]);
    g_free(waiting->parts);
}
