/* SPDX-License-Identifier: Apache-2.0 */
/* Carries out the effects of a live node. */
#include <string.h>

#include "nodes/live/util/live_log.h"
#include "nodes/live/identity/live_copy_mark.h"
#include "nodes/live/identity/live_found_mark.h"
#include "nodes/live/live_private.h"
#include "nodes/live/identity/live_witnesses.h"
#include "nodes/probes.h"

/* Returns true for an effect that a node can have while it only reads its
 * files. Clients may connect by then, and are refused. */
static bool
comes_early(const Effect *effect)
{
    EffectKind kind = effect->kind;

    return kind == EFFECT_READ || kind == EFFECT_PROBE || kind == EFFECT_HALT ||
           kind == EFFECT_SEND || kind == EFFECT_CLOSE ||
           kind == EFFECT_PAUSE ||
           (kind == EFFECT_TIMER && effect->timer.id >= LIVE_MONITOR_TIMER);
}

/* Returns true if a node that halts now has only read its files, and halts
 * because of them. */
static bool
cannot_start(const Live *live)
{
    return !live->acted &&
           (live->got == INPUT_START || live->got == INPUT_READ);
}

/* Call it before the program changes a file. If a forced recovery ends earlier,
 * the node can start as before. Returns false if the node cannot go on. */
static bool
mark_recovery(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->config->task == LIVE_RECOVER &&
        !live_folders_begin_recovery(live->folders, &error)) {
        live_log_error("halt: %s; run --unsafe-recover again", error->message);
        live_end(live, LIVE_FAILED);
        return false;
    }
    return true;
}

static void
end_recovery(Live *live)
{
    g_autoptr(GError) error = NULL;

    if (live->stopping) {
        live_log_error("interrupted: run --unsafe-recover again");
        live_end(live, LIVE_HALTED);
    } else if (!live_folders_begin_recovery(live->folders, &error) ||
               !live_folders_end_recovery(live->folders, &error)) {
        live_log_error("halt: %s; run --unsafe-recover again", error->message);
        live_end(live, LIVE_FAILED);
    } else {
        live_log(
            "recovered: this node is the only member; start it with --config");
        live_end(live, LIVE_STOPPED);
    }
}

static void
halt(Live *live, const Effect *effect)
{
    g_autofree char *reason =
        effect->part_count == 0 ? g_strdup("")
                                : g_strndup((const char *)effect->parts[0].data,
                                            effect->parts[0].size);

    if (live->config->task == LIVE_RECOVER && strcmp(reason, "stopped") == 0) {
        end_recovery(live);
    } else if (live->stopping && strcmp(reason, "stopped") == 0) {
        live_log("stopped");
    } else if (live->stopping) {
        live_log("stopped: %s", reason);
    } else {
        live_log_error("halt: %s", reason);
    }
    live_end(live, live->stopping       ? LIVE_STOPPED
                   : cannot_start(live) ? LIVE_FAILED
                                        : LIVE_HALTED);
    live_network_leave(live->net);
}

static void
log_probe(const Effect *effect)
{
    static const char *const texts[] = {
        "",
#define PROBE(name, text, values) text,
#include "nodes/probes.def"
#undef PROBE
    };
    g_autoptr(GString) line = g_string_new("probe ");

#define OWN_DATAGRAMS_MAX 4096u

    if (effect->probe.id < G_N_ELEMENTS(texts)) {
        g_string_append(line, texts[effect->probe.id]);
    } else {
        g_string_append_printf(line, "%u", effect->probe.id);
    }
    for (uint32_t i = 0; i < effect->probe.count; i++) {
        g_string_append_printf(line, " %llu",
                               (unsigned long long)effect->probe.values[i]);
    }
    if (effect->probe.id == PROBE_SOMETIMES && effect->part_count > 0 &&
        effect->probe.values[0] >= PROBE_SOMETIMES_POSSIBLE) {
        g_autofree char *name = g_strndup((const char *)effect->parts[0].data,
                                          effect->parts[0].size);
        g_autofree char *plain = g_strescape(name, NULL);

        g_string_printf(line, "probe sometimes %s: %s", plain,
                        effect->probe.values[0] == PROBE_SOMETIMES_HAPPENED
                            ? "happened"
                            : "not now");
    }
    live_log("%s", line->str);
}

static void
note_cluster(Live *live, uint64_t cluster)
{
    g_autoptr(GError) error = NULL;
    bool was_spare = live_folders_spare(live->folders);

    if (!live_folders_set_cluster(live->folders, cluster, &error)) {
        live_end(live, LIVE_FAILED);
        live_log_error("halt: %s", error->message);
        return;
    }
    live_mark_remove(live->config);
    live_log("belongs to cluster %" G_GUINT64_FORMAT, cluster);
    live_network_tell_cluster(live->net);
    if (was_spare) {
        live_network_check_again(live->net);
    }
}

static void
note_witnesses(Live *live, const Effect *probe)
{
    g_autoptr(GError) error = NULL;

    if (!live_witnesses_note(&live->members, live->config, probe,
                             live->leader.told != 0, &error)) {
        live_end(live, LIVE_FAILED);
        live_log_error("halt: %s", error->message);
    }
}

static void
note_probe(Live *live, const Effect *effect)
{
    if (effect->probe.id == PROBE_LOG) {
        live_log_program(effect);
        return;
    }
    if (effect->probe.id == PROBE_READY) {
        live->stated_ready = true;
    } else if (effect->probe.id == PROBE_CONFIG) {
        live_reload_note(live->reload, effect);
    } else if (effect->probe.id == PROBE_CLUSTER && effect->probe.count > 0) {
        note_cluster(live, effect->probe.values[0]);
    }
    live_leader_note(&live->leader, effect);
    note_witnesses(live, effect);
    if (live->config->log_probes) {
        log_probe(effect);
    }
}

/* Returns false unless @send, a datagram to the node itself, is a RaftNote. */
static bool
take_note(Live *live, const Effect *send)
{
    RaftNote note;

    if (send->send.channel != CHANNEL_RAFT || send->part_count != 1 ||
        send->parts[0].size != sizeof note) {
        return false;
    }
    memcpy(&note, send->parts[0].data, sizeof note);
    if (note.kind != RAFT_NOTE_CAUGHT_UP) {
        live_backup_server_answer(&live->backup, note);
    } else if (!live->original) {
        live->original = true;
        live_copy_mark_renew(live->config->data);
        live_log("this node has caught up with the leader");
    }
    return true;
}

/* The node gets the datagram in the next turn of the loop, unless too many
 * wait. */
static void
send_to_self(Live *live, const Effect *send)
{
    size_t size = effects_parts_size(send);
    Input *input;

    g_assert(size <= DATAGRAM_MAX);
    if (live->own.length >= OWN_DATAGRAMS_MAX) {
        return;
    }
    input = g_malloc0(sizeof(Input) + size);
    effects_parts_gather(send, (uint8_t *)(input + 1));
    input->kind = INPUT_MESSAGE;
    input->message.link = send->send.link;
    input->message.channel = send->send.channel;
    input->message.bytes = slice_of(input + 1, size);
    g_queue_push_tail(&live->own, input);
}

void
live_effects_apply(Live *live, const Effect *effect)
{
    live->acted = live->acted || !comes_early(effect);
    switch (effect->kind) {
    case EFFECT_SEND:
        if (effect->send.link != link_datagram(live->config->self)) {
            live_network_send(live->net, effect);
        } else if (!take_note(live, effect)) {
            send_to_self(live, effect);
        }
        break;
    case EFFECT_TIMER:
        /* Overdue timers ring in the order in which they were set. */
        live_timers_set(live->timers, effect->timer.id,
                        MAX(effect->timer.at, live->now));
        break;
    case EFFECT_WRITE:
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
    case EFFECT_RENAME:
    case EFFECT_REMOVE:
        if (mark_recovery(live)) {
            live_disk_submit(live->disk, effect);
        }
        break;
    case EFFECT_SYNC:
    case EFFECT_READ:
        if (effect->kind == EFFECT_SYNC) {
            live_monitor_begin_sync(&live->monitor);
        }
        live->asked++;
        live_disk_submit(live->disk, effect);
        break;
    case EFFECT_OPEN:
        if (live_join(live)) {
            live_network_open(live->net, effect->stream.link);
        }
        break;
    case EFFECT_CLOSE:
        live_network_close(live->net, effect->stream.link);
        break;
    case EFFECT_PAUSE:
        live_network_pause(live->net, effect->stream.link,
                           effect->stream.paused);
        break;
    case EFFECT_SPAWN:
        if (live->config->log_probes) {
            live_log("spawn %" G_GUINT64_FORMAT, effect->child.token);
        }
        live_children_spawn(live, effect);
        break;
    case EFFECT_SIGNAL:
        live_children_signal(live, effect);
        break;
    case EFFECT_LOCAL:
        live_log_warning(
            "discarded bytes for channel %u: the node has no such protocol",
            effect->local.to);
        break;
    case EFFECT_PROBE:
        note_probe(live, effect);
        break;
    case EFFECT_HALT:
        halt(live, effect);
        break;
    }
}
