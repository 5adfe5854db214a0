/* SPDX-License-Identifier: Apache-2.0 */
/* SYNCs for the vote file and the log. At most sync_max_in_flight are under
 * way. Everything written in the meantime shares the next one (group
 * commit). */
#include "nodes/raft/raft_storage.h"

#include <string.h>

#include "nodes/bugs.h"
#include "nodes/hash.h"
#include "nodes/raft/raft_election.h"
#include "nodes/raft/raft_install.h"
#include "nodes/raft/raft_record.h"
#include "nodes/raft/raft_replication.h"

static void issue_sync(Raft *raft, Effects *fx);
static void send_answers(Raft *raft, Effects *fx);
static bool send_answer(Raft *raft, NodeId to, const RaftAnswer *answer,
                        bool at_once, Effects *fx);
static bool read_slot(Slice bytes, uint64_t words[4]);

RaftMessage *
raft_storage_answer(Raft *raft, NodeId to, RaftMessageKind kind, uint64_t index)
{
    RaftCaller *caller = raft_caller(raft, to);
    RaftAnswer *answer;

    g_assert(index <= raft->log.last_index);
    if (kind == RAFT_VOTE_REPLY) {
        answer = &caller->vote_answer;
        node_set_add(&raft->vote_answers, to);
    } else {
        answer = &caller->append_answer;
        node_set_add(&raft->append_answers, to);
    }
    answer->index = index;
    answer->message.kind = kind;
    answer->message.term = raft->term;
    return &answer->message;
}

void
raft_storage_drop_answers(Raft *raft)
{
    raft->vote_answers = raft->append_answers = (NodeSet){0};
}

bool
raft_storage_wait(const Raft *raft, uint64_t index, Token *after)
{
    if (index <= raft->log.durable_index &&
        raft->vote_generation == raft->vote_durable) {
        *after = 0;
        return true;
    }
    for (unsigned i = 0; i < raft->sync_count; i++) {
        const RaftSync *sync = &raft->syncs[i];

        if (index <= MAX(sync->index, raft->log.durable_index) &&
            raft->vote_generation == sync->vote_generation) {
            *after = sync->token;
            return true;
        }
    }
    return false;
}

void
raft_storage_flush(Raft *raft, Effects *fx)
{
    bool new_vote = raft->vote_written != raft->vote_generation;

    /* Entries are written after the term in which they came, or with it, so
     * that each SYNC that covers them covers the term as well. By that a
     * restart knows which of the two files was damaged. */
    if (!new_vote || raft->vote_written == raft->vote_durable) {
        if (raft->log.written_index < raft->log.last_index &&
            RAFT_BUGGIFY(raft, SMALL_SEGMENT, fx)) {
            raft_log_end_file(&raft->log);
        }
        raft_log_write(&raft->log, fx);
        if (new_vote) {
            raft_storage_write_vote(raft, fx);
        }
    }
    issue_sync(raft, fx);
    if (!(node_set_is_empty(&raft->vote_answers) &&
          node_set_is_empty(&raft->append_answers)) &&
        (raft->stopping || !RAFT_BUGGIFY(raft, DELAY_ACK, fx))) {
        send_answers(raft, fx);
    }
    raft_election_flush(raft, fx);
}

bool
raft_storage_synced(Raft *raft, Token token, int error, Effects *fx)
{
    unsigned i = 0;
    RaftSync sync;

    while (i < raft->sync_count && raft->syncs[i].token != token) {
        i++;
    }
    if (i == raft->sync_count) {
        return false;
    }
    if (error != 0) {
        raft_halt(raft, "raft: the disk cannot make log or vote durable", fx);
        return true;
    }
    sync = raft->syncs[i];
    g_assert(sync.vote_generation <= raft->vote_written);
    raft->sync_count--;
    memmove(&raft->syncs[i], &raft->syncs[i + 1],
            (raft->sync_count - i) * sizeof(RaftSync));
    g_assert(i == raft->sync_count || raft->syncs[i].token > token);
    raft->vote_durable = MAX(raft->vote_durable, sync.vote_generation);
    raft_log_durable(&raft->log, sync.index, sync.offset);
    raft_election_durable(raft, fx);
    raft_replication_durable(raft, fx);
    return true;
}

void
raft_storage_truncated(Raft *raft)
{
    for (unsigned i = 0; i < raft->sync_count && !BUG(RAFT_SYNC_AFTER_TRUNCATE);
         i++) {
        RaftSync *sync = &raft->syncs[i];

        sync->index = MIN(sync->index, raft->log.written_index);
        sync->offset = MIN(sync->offset, raft->log.end_offset);
    }
}

void
raft_storage_write_vote(Raft *raft, Effects *fx)
{
    uint64_t *words = effects_alloc(fx, RAFT_VOTE_BYTES);
    Slice part = slice_of(words, RAFT_VOTE_BYTES);

    words[0] = RAFT_VOTE_MAGIC;
    words[1] = ++raft->vote_counter;
    words[2] = BUG(RAFT_TERM_NOT_KEPT)
                   ? raft_log_term(&raft->log, raft->log.last_index)
                   : raft->term;
    words[3] = BUG(RAFT_VOTE_FORGOTTEN) ? 0 : raft->vote;
    words[4] = hash_words(words, 4, RAFT_VOTE_MAGIC);
    for (unsigned i = 0; i < 5; i++) {
        words[i] = GUINT64_TO_LE(words[i]);
    }
    effects_write(fx, RAFT_VOTE_FILE,
                  (raft->vote_counter - 1) % 2 * RAFT_VOTE_SLOT, &part, 1);
    raft->vote_written = raft->vote_generation;
}

bool
raft_storage_read_vote(Raft *raft, Slice bytes)
{
    uint64_t slots[2][4];
    bool good[2];
    unsigned newest;

    for (unsigned i = 0; i < 2; i++) {
        size_t at = (size_t)i * RAFT_VOTE_SLOT;

        good[i] = read_slot(slice_sub(bytes, at, RAFT_VOTE_BYTES), slots[i]);
        /* Each record lies in one disk sector. After a power loss it is either
         * the old one or the new one. */
        if (!good[i] && !raft_record_is_torn(bytes, at, RAFT_VOTE_BYTES)) {
            return false;
        }
    }
    if (!good[0] && !good[1]) {
        return true; /* not even the first write has survived */
    }
    newest = good[1] && (!good[0] || slots[1][1] > slots[0][1]);
    raft->vote_counter = slots[newest][1];
    raft->term = slots[newest][2];
    raft->vote = BUG(RAFT_VOTE_NOT_READ) ? 0 : (NodeId)slots[newest][3];
    return slots[newest][3] <= raft->node_count;
}

bool
raft_storage_has_vote(const Raft *raft, Slice bytes)
{
    uint64_t words[4], newest = 0;

    /* A live host checks the zeros between the slots at a start. */
    for (size_t at = 0; at < MIN(bytes.size, RAFT_VOTE_SLOT + RAFT_VOTE_BYTES);
         at++) {
        if (at % RAFT_VOTE_SLOT == 0 &&
            read_slot(slice_sub(bytes, at, RAFT_VOTE_BYTES), words)) {
            newest = MAX(newest, words[1]);
            at += RAFT_VOTE_BYTES - 1;
        } else if (bytes.data[at] != 0) {
            return false;
        }
    }
    return newest == raft->vote_counter;
}

/* Both slots get the durable term and vote, so a power loss may keep either. */
void
raft_storage_rewrite_vote(Raft *raft, Effects *fx)
{
    static const uint8_t zeros[RAFT_VOTE_SLOT - RAFT_VOTE_BYTES];
    Slice part = slice_of(zeros, sizeof zeros);
    RaftSync sync = {raft_token(raft), 0, 0, raft->vote_durable};

    g_assert(raft->vote_durable == raft->vote_generation);
    effects_write(fx, RAFT_VOTE_FILE, RAFT_VOTE_BYTES, &part, 1);
    raft_storage_write_vote(raft, fx);
    raft_storage_write_vote(raft, fx);
    effects_sync(fx, sync.token, (const char *[]){RAFT_VOTE_FILE}, 1);
    raft->syncs[raft->sync_count++] = sync;
}

static void
issue_sync(Raft *raft, Effects *fx)
{
    const char *names[SYNC_FILES_MAX];
    RaftSync sync = {.vote_generation = raft->vote_written};
    const RaftSync *last =
        raft->sync_count > 0 ? &raft->syncs[raft->sync_count - 1] : NULL;
    unsigned count;

    if (raft->sync_count >= raft->settings.sync_max_in_flight ||
        (raft->vote_written <=
             (last ? last->vote_generation : raft->vote_durable) &&
         raft->log.written_index <=
             (last ? MAX(last->index, raft->log.durable_index)
                   : raft->log.durable_index)) ||
        (!raft->stopping && RAFT_BUGGIFY(raft, DELAY_SYNC, fx))) {
        return;
    }
    g_assert(raft->log.durable_index <= raft->log.written_index &&
             raft->log.written_index <= raft->log.last_index);
    g_assert(raft->vote_durable <= raft->vote_written &&
             raft->vote_written <= raft->vote_generation);
    count = raft_log_dirty_files(&raft->log, names, SYNC_FILES_MAX - 1,
                                 &sync.index, &sync.offset);
    count = BUG(RAFT_LOG_NOT_SYNCED) ? 0 : count;
    if (raft->vote_written != raft->vote_durable) {
        names[count++] = RAFT_VOTE_FILE;
    }
    /* If there is no file, the SYNC is for the name of an installed
     * snapshot. */
    sync.token = raft_token(raft);
    effects_sync(fx, sync.token, names, count);
    raft->syncs[raft->sync_count++] = sync;
}

static void
send_answers(Raft *raft, Effects *fx)
{
    for (NodeId id = 0; (id = node_set_next(&raft->vote_answers, id)) != 0;) {
        g_assert(raft->callers[id]->vote_answer.message.kind ==
                 RAFT_VOTE_REPLY);
        if (send_answer(raft, id, &raft->callers[id]->vote_answer,
                        BUG(RAFT_VOTE_NOT_DURABLE), fx)) {
            node_set_remove(&raft->vote_answers, id);
        }
    }
    for (NodeId id = 0; (id = node_set_next(&raft->append_answers, id)) != 0;) {
        if (send_answer(raft, id, &raft->callers[id]->append_answer,
                        BUG(RAFT_ACK_BEFORE_SYNC), fx)) {
            node_set_remove(&raft->append_answers, id);
        }
    }
}

/* Returns false if no SYNC covers yet what the answer needs. */
static bool
send_answer(Raft *raft, NodeId to, const RaftAnswer *answer, bool at_once,
            Effects *fx)
{
    Token after = 0;

    if (!at_once && !raft_storage_wait(raft, answer->index, &after)) {
        return false;
    }
    if (answer->message.kind == RAFT_SNAPSHOT_REPLY) {
        raft_install_send_reply(raft, to, &answer->message, after, fx);
    } else {
        raft_send(raft, to, &answer->message, after, fx);
    }
    return true;
}

static bool
read_slot(Slice bytes, uint64_t words[4])
{
    uint64_t all[5];

    if (bytes.size < RAFT_VOTE_BYTES) {
        return false;
    }
    memcpy(all, bytes.data, RAFT_VOTE_BYTES);
    for (unsigned i = 0; i < 5; i++) {
        all[i] = GUINT64_FROM_LE(all[i]);
    }
    memcpy(words, all, 4 * sizeof(uint64_t));
    return all[0] == RAFT_VOTE_MAGIC &&
           all[4] == hash_words(all, 4, RAFT_VOTE_MAGIC);
}
