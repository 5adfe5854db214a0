/* SPDX-License-Identifier: Apache-2.0 */
/* Sends snapshots to followers, and receives them. */
#include "nodes/raft/raft_install.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/probes.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_replication.h"
#include "nodes/raft/raft_snapshot.h"
#include "nodes/raft/raft_storage.h"
#include "nodes/raft/raft_witness.h"

/* After so many repeated offers, a follower is stuck, and not just slow. */
#define REPEATS_MAX 4u

/* A snapshot that is being received. */
struct RaftReceiving {
    NodeId from;
    uint64_t index, term, size, checksum;
    GByteArray *bytes;
    Token token; /* SYNC of the whole file, or 0 */
};

static void pump(Raft *raft, NodeId id, Effects *fx);
static void send_chunk(Raft *raft, NodeId id, Slice data, Effects *fx);
static bool sane(const RaftMessage *m);
static void receive_begin(Raft *raft, NodeId from, const RaftMessage *m,
                          Effects *fx);
static void receive_end(Raft *raft, Effects *fx);
static void install(Raft *raft, const RaftSnapshotView *view, Effects *fx);
static void answer_done(Raft *raft, NodeId to, uint64_t index, uint64_t offset);

void
raft_install_begin(Raft *raft, NodeId id, Effects *fx)
{
    RaftPeer *peer = &raft->peers[id];

    g_assert(raft->role == RAFT_LEADER);
    g_assert(raft->snapshot.index + 1 >= raft->log.first_index);
    SOMETIMES(fx, RAFT_SNAPSHOT_SENT);
    if (raft_is_witness(raft, id)) { /* it is repeated like any probe */
        raft_replication_probe(raft, id, peer->match_index);
        peer->probe_sent = true;
        raft_witness_install(raft, id, fx);
        return;
    }
    peer->mode = RAFT_SNAPSHOT;
    peer->inflight_count = 0;
    peer->stream_index = 0;
    peer->install_index = 0;
    peer->install_quiet = peer->install_repeats = 0;
    if (peer->stream_state == RAFT_STREAM_UP && !peer->install_offered) {
        raft_install_offer(raft, id, fx);
        return;
    }
    if (peer->stream_state != RAFT_STREAM_CLOSED) {
        /* The offer was not answered: open a new stream. */
        effects_close(fx, peer->stream);
        peer->stream_state = RAFT_STREAM_CLOSED;
        frame_clear(&peer->stream_frame);
    }
    raft_replication_open(raft, id, fx);
}

void
raft_install_offer(Raft *raft, NodeId id, Effects *fx)
{
    RaftPeer *peer = &raft->peers[id];

    g_assert(peer->mode == RAFT_SNAPSHOT && raft->snapshot.index > 0);
    peer->install_index = raft->snapshot.index;
    peer->install_offset = peer->install_held = 0;
    peer->install_read = 0;
    peer->install_offered = true;
    peer->install_quiet = 0;
    send_chunk(raft, id, slice_of(NULL, 0), fx);
}

/* A follower answers heartbeats while a chunk crosses a slow link. */
static bool
answers(const Raft *raft, const RaftPeer *peer)
{
    return raft->now < peer->heard_at +
                           RAFT_QUIET_HEARTBEATS * raft->settings.heartbeat &&
           !BUG(RAFT_SLOW_INSTALL_RESTARTS);
}

void
raft_install_heartbeat(Raft *raft, NodeId id, Effects *fx)
{
    RaftPeer *peer = &raft->peers[id];

    if (peer->install_read != 0) {
        return; /* the follower waits for this node's disk */
    }
    /* A follower drops a snapshot with a wrong checksum without an answer. */
    if (++peer->install_quiet == RAFT_PATIENT_HEARTBEATS &&
        peer->install_index != 0 &&
        peer->install_offset >= raft->snapshot.size) {
        raft_scrub_suspect(raft);
    }
    if (peer->stream_state != RAFT_STREAM_UP || !answers(raft, peer)) {
        peer->install_repeats = 0;
    }
    if (peer->install_quiet < RAFT_QUIET_HEARTBEATS << peer->install_repeats) {
        return;
    }
    peer->install_repeats = MIN(peer->install_repeats + 1, REPEATS_MAX);
    peer->install_quiet = 0;
    if (peer->stream_state == RAFT_STREAM_UP) {
        raft_install_offer(raft, id, fx);
    } else {
        raft_replication_open(raft, id, fx);
    }
}

void
raft_install_reply(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx)
{
    uint64_t offset = m->snapshot_reply.offset;
    RaftPeer *peer;

    if (m->term > raft->term) {
        raft_election_follow(raft, m->term, 0, fx);
        return;
    }
    if (raft->role != RAFT_LEADER || m->term < raft->term) {
        return;
    }
    peer = &raft->peers[from];
    peer->heard_at = raft->now;
    if (raft_is_witness(raft, from) && m->snapshot_reply.done &&
        m->snapshot_reply.last_index > peer->match_index &&
        m->snapshot_reply.last_index <= raft->log.last_index) {
        raft_replication_probe(raft, from, m->snapshot_reply.last_index);
    }
    if (peer->mode != RAFT_SNAPSHOT || peer->install_index == 0 ||
        (m->snapshot_reply.last_index != peer->install_index &&
         !(m->snapshot_reply.done && BUG(RAFT_OLD_INSTALL_COUNTED)))) {
        return;
    }
    peer->install_quiet = 0;
    if (m->snapshot_reply.done) {
        uint64_t match = MAX(peer->match_index, peer->install_index);

        peer->install_index = 0;
        peer->install_read = 0;
        peer->installed_at = raft->now;
        raft_replication_probe(raft, from, match);
        raft_replication_tell(raft, from, fx);
        return;
    }
    if (peer->install_offered) {
        peer->install_offered = false;
        peer->install_offset = MIN(offset, raft->snapshot.size);
        if (peer->install_offset > 0) {
            SOMETIMES(fx, RAFT_INSTALL_RESUMED);
        }
    }
    peer->install_held = MIN(offset, peer->install_offset);
    pump(raft, from, fx);
}

bool
raft_install_read(Raft *raft, const Input *input, Effects *fx)
{
    for (unsigned i = 1; i <= raft->peer_count; i++) {
        RaftPeer *peer = &raft->peers[i];

        if (peer->install_read != input->read.token) {
            continue;
        }
        peer->install_read = 0;
        if (raft->role != RAFT_LEADER || peer->mode != RAFT_SNAPSHOT ||
            peer->install_index == 0 || peer->stream_state != RAFT_STREAM_UP) {
            return true;
        }
        if (peer->install_index != raft->snapshot.index) {
            raft_install_offer(raft, i, fx); /* there is a newer one now */
        } else if (input->read.error == 0 && input->read.bytes.size > 0) {
            send_chunk(raft, i, input->read.bytes, fx);
            peer->install_offset += input->read.bytes.size;
            pump(raft, i, fx);
        } else {
            raft_scrub_suspect(raft);
        }
        return true;
    }
    return false;
}

bool
raft_install_active(const Raft *raft)
{
    for (unsigned i = 1; i <= raft->peer_count; i++) {
        const RaftPeer *peer = &raft->peers[i];

        if (peer->install_index != 0 &&
            (peer->install_quiet < RAFT_PATIENT_HEARTBEATS ||
             (answers(raft, peer) && peer->install_repeats < REPEATS_MAX))) {
            return true;
        }
        /* Then it needs the entries that came meanwhile. */
        if (raft->role == RAFT_LEADER && peer->installed_at != 0 &&
            peer->next_index <= raft->applied_index && answers(raft, peer) &&
            raft->now - peer->installed_at <
                (RAFT_QUIET_HEARTBEATS << REPEATS_MAX) *
                    raft->settings.heartbeat) {
            return true;
        }
    }
    return false;
}

void
raft_install_request(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx)
{
    RaftReceiving *receiving;
    uint64_t index = m->snapshot_request.last_index;
    Slice data = m->snapshot_request.data;

    if (!sane(m)) {
        raft_strange(raft, from, RAFT_STRANGE_SNAPSHOT, fx);
        return;
    }
    if (!raft_replication_accept_leader(raft, from, m, fx)) {
        return;
    }
    if (index <= raft->commit_index && !BUG(RAFT_INSTALL_OLD)) {
        answer_done(raft, from, index, 0);
        return;
    }
    receiving = raft->receiving;
    if (receiving == NULL || receiving->index != index ||
        receiving->term != m->snapshot_request.last_term ||
        receiving->size != m->snapshot_request.size ||
        receiving->checksum != m->snapshot_request.checksum) {
        receive_begin(raft, from, m, fx);
        receiving = raft->receiving;
    }
    receiving->from = from;
    if (receiving->token != 0) {
        return; /* it is complete and waits for its SYNC */
    }
    if (data.size > 0 && m->snapshot_request.offset == receiving->bytes->len) {
        /* Copy the data: frame_next() releases this message when the next one
         * is read in the same step. */
        uint8_t *copy = effects_alloc(fx, data.size);

        memcpy(copy, data.data, data.size);
        data = slice_of(copy, data.size);
        effects_write(fx, RAFT_SNAPSHOT_RECEIVING, receiving->bytes->len, &data,
                      1);
        g_byte_array_append(receiving->bytes, data.data, (guint)data.size);
    }
    if (receiving->bytes->len == receiving->size) {
        receive_end(raft, fx);
        return;
    }
    raft_install_send_reply(
        raft, from,
        &(RaftMessage){.kind = RAFT_SNAPSHOT_REPLY,
                       .term = raft->term,
                       .snapshot_reply = {index, receiving->bytes->len, false}},
        0, fx);
}

bool
raft_install_synced(Raft *raft, Token token, int error, Effects *fx)
{
    RaftReceiving *receiving = raft->receiving;
    RaftSnapshotView view;
    bool good;

    if (receiving == NULL || receiving->token != token) {
        return false;
    }
    if (error != 0) {
        raft_halt(raft, "raft: the disk cannot make a snapshot durable", fx);
        return true;
    }
    good = raft_snapshot_parse(
        slice_of(receiving->bytes->data, receiving->bytes->len), &view);
    g_assert(good && view.index == receiving->index);
    view.file = receiving->bytes;
    if (view.index > raft->commit_index || BUG(RAFT_INSTALL_OLD)) {
        install(raft, &view, fx);
    } else {
        effects_remove(fx, RAFT_SNAPSHOT_RECEIVING);
    }
    if (raft->phase == RAFT_ACTIVE) {
        answer_done(raft, receiving->from, receiving->index, receiving->size);
    }
    raft_install_free(raft);
    return true;
}

void
raft_install_send_reply(Raft *raft, NodeId to, const RaftMessage *m,
                        Token after, Effects *fx)
{
    LinkId accepted = raft_caller(raft, to)->accepted;
    uint8_t *out;
    size_t size;
    Slice part;

    if (accepted == 0) {
        raft_send(raft, to, m, after, fx);
        return;
    }
    out = effects_alloc(fx, FRAME_HEADER + RAFT_WIRE_SMALL);
    size = raft_wire_encode_small(m, out + FRAME_HEADER);
    frame_header(out, size);
    part = slice_of(out, FRAME_HEADER + size);
    effects_send(fx, accepted, CHANNEL_RAFT, &part, 1)->after = after;
}

/* Answers that this node has the snapshot up to @index, or all entries up to
 * there. */
static void
answer_done(Raft *raft, NodeId to, uint64_t index, uint64_t offset)
{
    RaftMessage *reply =
        raft_storage_answer(raft, to, RAFT_SNAPSHOT_REPLY, index);

    reply->snapshot_reply.last_index = index;
    reply->snapshot_reply.offset = offset;
    reply->snapshot_reply.done = true;
}

uint64_t
raft_install_received(const Raft *raft)
{
    return raft->receiving != NULL ? raft->receiving->bytes->len : 0;
}

void
raft_install_free(Raft *raft)
{
    RaftReceiving *receiving = g_steal_pointer(&raft->receiving);

    if (receiving != NULL) {
        g_byte_array_unref(receiving->bytes);
        g_free(receiving);
    }
}

/* Reads the next chunk, unless the follower still has too many to
 * acknowledge. */
static void
pump(Raft *raft, NodeId id, Effects *fx)
{
    RaftPeer *peer = &raft->peers[id];
    uint64_t chunk = raft->settings.snapshot_chunk;
    uint64_t size = RAFT_BUGGIFY(raft, SMALL_CHUNK, fx) ? chunk / 8 + 1 : chunk;
    char *name;

    if (peer->install_index != raft->snapshot.index) {
        raft_install_offer(raft, id, fx);
        return;
    }
    if (peer->install_read != 0 ||
        peer->install_offset >= raft->snapshot.size ||
        peer->install_offset - peer->install_held >=
            RAFT_CHUNKS_AHEAD * chunk) {
        return;
    }
    name = effects_alloc(fx, RAFT_SNAPSHOT_NAME_MAX);
    raft_snapshot_name(name, peer->install_index);
    peer->install_read = raft_token(raft);
    effects_read(fx, peer->install_read, name, peer->install_offset,
                 MIN(size, raft->snapshot.size - peer->install_offset));
}

static void
send_chunk(Raft *raft, NodeId id, Slice data, Effects *fx)
{
    RaftPeer *peer = &raft->peers[id];
    RaftMessage m = {.kind = RAFT_SNAPSHOT_REQUEST, .term = raft->term};
    Bytes *message;

    m.snapshot_request.last_index = raft->snapshot.index;
    m.snapshot_request.last_term = raft->snapshot.term;
    m.snapshot_request.offset = peer->install_offset;
    m.snapshot_request.size = raft->snapshot.size;
    m.snapshot_request.checksum = raft->snapshot.checksum;
    m.snapshot_request.data = data;
    m.snapshot_request.done =
        peer->install_offset + data.size == raft->snapshot.size;
    message = raft_wire_encode(&m, NULL, 0);
    raft_log_discard(&raft->log, message);
    raft_replication_stream(raft, id, message, fx);
}

static bool
sane(const RaftMessage *m)
{
    uint64_t size = m->snapshot_request.size;

    return m->snapshot_request.last_index > 0 &&
           m->snapshot_request.last_index < (uint64_t)1 << 42 &&
           m->snapshot_request.last_term <= m->term && size > 0 &&
           size <= G_MAXUINT / 2 && m->snapshot_request.offset <= size &&
           m->snapshot_request.data.size <= size - m->snapshot_request.offset;
}

static void
receive_begin(Raft *raft, NodeId from, const RaftMessage *m, Effects *fx)
{
    raft_install_free(raft);
    raft->receiving = g_new0(RaftReceiving, 1);
    raft->receiving->from = from;
    raft->receiving->index = m->snapshot_request.last_index;
    raft->receiving->term = m->snapshot_request.last_term;
    raft->receiving->size = m->snapshot_request.size;
    raft->receiving->checksum = m->snapshot_request.checksum;
    raft->receiving->bytes = g_byte_array_new();
    effects_remove(fx, RAFT_SNAPSHOT_RECEIVING);
}

static void
receive_end(Raft *raft, Effects *fx)
{
    static const char *const names[1] = {RAFT_SNAPSHOT_RECEIVING};
    RaftReceiving *receiving = raft->receiving;
    RaftSnapshotView view;

    if (!raft_snapshot_parse(
            slice_of(receiving->bytes->data, receiving->bytes->len), &view) ||
        view.index != receiving->index || view.term != receiving->term ||
        view.checksum != receiving->checksum) {
        raft_strange(raft, receiving->from, RAFT_STRANGE_SNAPSHOT, fx);
        raft_install_free(raft);
        return;
    }
    receiving->token = raft_token(raft);
    effects_sync(fx, receiving->token, names, 1);
}

/* Installs a snapshot that is durable: Raft Fig. 13, rules 5 to 8. */
static void
install(Raft *raft, const RaftSnapshotView *view, Effects *fx)
{
    char *name = effects_alloc(fx, RAFT_SNAPSHOT_NAME_MAX);
    uint64_t old = raft->snapshot.index;
    uint64_t durable = MIN(raft->log.durable_index, raft->commit_index);
    const char *reason;

    if (raft_snapshot_refuse(raft, view, fx)) {
        return;
    }
    if (BUG(RAFT_INSTALL_OLD)) {
        durable = MIN(durable, view->index);
    }
    raft_snapshot_name(name, view->index);
    effects_rename(fx, RAFT_SNAPSHOT_RECEIVING, name);
    if (old > 0 && old != view->index) {
        char *old_name = effects_alloc(fx, RAFT_SNAPSHOT_NAME_MAX);

        raft_snapshot_name(old_name, old);
        effects_remove(fx, old_name);
    }
    reason = raft_snapshot_restore(raft, view, raft->receiving->size, fx);
    if (reason != NULL) {
        raft_halt(raft, reason, fx);
        return;
    }
    if (!BUG(RAFT_INSTALL_DROPS_TAIL) && view->index <= raft->log.last_index &&
        view->index >= raft->log.first_index &&
        (raft_log_term(&raft->log, view->index) == view->term ||
         BUG(RAFT_INSTALL_KEEPS_TAIL))) {
        /* Rule 6: entries after the snapshot stay. */
        SOMETIMES(fx, RAFT_INSTALL_LOG_KEPT);
        raft_snapshot_compact(raft, fx);
        return;
    }
    if (raft->log.last_index >= raft->log.first_index) {
        uint64_t from = raft->log.first_index;

        SOMETIMES(fx, RAFT_INSTALL_LOG_REPLACED);
        effects_probe(fx, PROBE_RAFT_TRUNCATE, &from, 1, slice_of(NULL, 0));
    }
    /* The new name of the snapshot is not durable before the next SYNC. If the
     * node crashes first, the old log is back, and only the committed part of
     * it is sure to agree with the snapshot. */
    raft_log_reset(&raft->log, view->index,
                   BUG(RAFT_SNAPSHOT_TERM) ? raft->term : view->term,
                   BUG(RAFT_NAME_NOT_DURABLE) ? view->index : durable, fx);
    raft_members_truncate(raft, view->index + 1, fx);
    raft_storage_drop_answers(raft);
    for (unsigned i = 0; i < raft->sync_count; i++) {
        raft->syncs[i].index = raft->syncs[i].offset = 0;
    }
}
