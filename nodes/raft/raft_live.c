/* SPDX-License-Identifier: Apache-2.0 */
/* A backup is a linearizable read that is answered with a snapshot. */
#include "nodes/raft/raft_live.h"

#include <string.h>

#include "nodes/raft/raft_read.h"

static void
tell(const Raft *raft, RaftNoteKind kind, Effects *fx)
{
    RaftNote *note = effects_alloc(fx, sizeof *note);
    Slice part = slice_of(note, sizeof *note);

    g_assert(raft->host != NULL);
    *note = (RaftNote){kind, raft->live.serial, raft->live.backup_index};
    effects_send(fx, link_datagram(raft->self), CHANNEL_RAFT, &part, 1);
}

void
raft_live_note(Raft *raft, Slice bytes, Effects *fx)
{
    RaftNote note = {0};

    if (bytes.size == sizeof note) {
        memcpy(&note, bytes.data, sizeof note);
    }
    if (note.kind == RAFT_NOTE_DOUBT) {
        raft->live.doubts = true;
    } else if (note.kind == RAFT_NOTE_BACKUP) {
        raft->live.serial = note.serial;
        raft->live.room = note.index;
        raft->live.read = raft_read_anyway(raft);
        if (raft->live.read == 0) {
            tell(raft, RAFT_NOTE_NO_LEADER, fx);
        }
    }
}

void
raft_live_read(Raft *raft, uint64_t number, bool good, Effects *fx)
{
    if (raft->live.read == 0 || raft->live.read > number) {
        return;
    }
    raft->live.read = 0;
    if (!good) {
        tell(raft, RAFT_NOTE_NO_LEADER, fx);
    } else if (raft->settings.snapshot_threshold == 0) {
        tell(raft, RAFT_NOTE_NO_SNAPSHOTS, fx);
    } else {
        raft->live.backup_index = raft->applied_index;
        tell(raft, RAFT_NOTE_SNAPSHOT, fx);
    }
}

void
raft_live_no_room(Raft *raft, Effects *fx)
{
    raft->live.backup_index = 0;
    tell(raft, RAFT_NOTE_NO_ROOM, fx);
}

bool
raft_live_may_elect(Raft *raft, NodeId candidate, uint64_t index, uint64_t term)
{
    const RaftConfiguration *members = raft->configuration;
    RaftLive *live = &raft->live;

    g_assert(live->doubts);
    node_set_add(&live->candidates, candidate);
    if (term < live->best_term ||
        (term == live->best_term && index < live->best_index)) {
        return false;
    }
    live->best_index = index;
    live->best_term = term;
    for (unsigned i = 0; i < members->count; i++) {
        NodeId id = members->members[i].id;

        /* A witness never asks for votes. */
        if (raft_part_votes((int)members->members[i].part) &&
            id != raft->self && !raft_is_witness(raft, id) &&
            !node_set_has(&live->candidates, id)) {
            return false;
        }
    }
    live->heard_all = true;
    return true;
}

static uint64_t
is_unheard(const Raft *raft, NodeId id)
{
    return !node_set_has(&raft->live.heard, id);
}

/* The question is a pre-vote for the present term, which changes nothing. A
 * node with a later term refuses it and names that term. A question from an
 * empty log would be ignored. */
bool
raft_live_may_follow(Raft *raft, Effects *fx)
{
    const RaftConfiguration *members = raft->configuration;
    uint64_t last = raft->log.last_index;
    RaftMessage m = {
        .kind = RAFT_VOTE_REQUEST,
        .term = raft->term,
        .vote_request = {.last_log_index = MAX(last, 1),
                         .last_log_term = raft_log_term(&raft->log, last),
                         .pre_vote = true}};

    g_assert(raft->live.doubts && raft->leader != 0);
    node_set_add(&raft->live.heard, raft->leader);
    if (raft->live.heard_all || !raft_quorum_votes(raft, is_unheard) ||
        !raft_part_votes(raft_members_part(raft, raft->self))) {
        return true;
    }
    for (unsigned i = 0; i < members->count; i++) {
        NodeId id = members->members[i].id;

        if (id != raft->self && is_unheard(raft, id)) {
            raft_send(raft, id, &m, 0, fx);
        }
    }
    return false;
}

/* Only a commit in the leader's own term covers those of earlier leaders. */
void
raft_live_committed(Raft *raft, uint64_t index)
{
    if (raft->live.caught_up_index == 0 && raft->commit_index >= index &&
        raft_log_term(&raft->log, raft->commit_index) == raft->term) {
        raft->live.caught_up_index = raft->commit_index;
    }
}

void
raft_live_flush(Raft *raft, Effects *fx)
{
    if (raft->role == RAFT_LEADER) {
        raft_live_committed(raft, raft->commit_index);
    }
    if (raft->live.caught_up_index != 0 &&
        raft->live.caught_up_index <= raft->log.durable_index) {
        raft->live.doubts = false;
        tell(raft, RAFT_NOTE_CAUGHT_UP, fx);
    }
}
