/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/raft/raft_witness.h"

#include "nodes/raft/raft_snapshot.h"

bool
raft_witness_allows(const Raft *raft, const RaftMember *members, unsigned count)
{
    int more = 0;

    for (unsigned i = 0; i < count; i++) {
        if (members[i].part != 0 && (members[i].part & RAFT_LEAVES) == 0) {
            more += raft_is_witness(raft, members[i].id) ? -1 : 1;
        }
    }
    return more >= 0;
}

const char *
raft_witness_check(const Raft *raft)
{
    if (raft->unsafe_recover && raft->witness) {
        return "a witness has no data to recover";
    }
    return raft_witness_allows(raft, raft->configuration->members,
                               raft->configuration->count)
               ? NULL
               : "they are more than half of the founders";
}

/* A leader that has left the cluster does not count: it may never come back. */
uint64_t
raft_witness_last(const Raft *raft)
{
    uint64_t last = raft->commit_index;

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        RaftMember member = raft->configuration->members[i];

        if (raft_part_votes((int)member.part) &&
            !raft_is_witness(raft, member.id)) {
            last = MAX(last, raft->peers[member.id].match_index);
        }
    }
    return last;
}

RaftEntry
raft_witness_entry(const RaftEntry *entry, uint64_t *word)
{
    RaftEntry stub = {.term = entry->term,
                      .kind = RAFT_STUB,
                      .data = slice_of(word, sizeof(*word))};

    if (entry->kind == RAFT_CONFIGURATION) {
        return *entry;
    }
    *word = GUINT64_TO_LE(entry->hash);
    stub.hash = raft_wire_entry_hash(stub.kind, stub.data);
    return stub;
}

Bytes *
raft_witness_pack(const Raft *raft, const RaftMessage *m, unsigned count)
{
    g_autofree RaftEntry *entries = g_new(RaftEntry, count);
    g_autofree uint64_t *words = g_new(uint64_t, count);
    uint64_t first = m->append_request.previous_index + 1;

    for (unsigned i = 0; i < count; i++) {
        entries[i] =
            raft_witness_entry(raft_log_at(&raft->log, first + i), &words[i]);
    }
    return raft_wire_encode(m, &(RaftSpan){entries, count}, 1);
}

void
raft_witness_install(Raft *raft, NodeId id, Effects *fx)
{
    RaftMessage m = {.kind = RAFT_SNAPSHOT_REQUEST,
                     .term = raft->term,
                     .snapshot_request = {.last_index = raft->snapshot.index,
                                          .last_term = raft->snapshot.term,
                                          .done = true}};
    Slice part;

    m.snapshot_request.data =
        raft_snapshot_without_state(raft, &m.snapshot_request.checksum, fx);
    m.snapshot_request.size = m.snapshot_request.data.size;
    part = slice_bytes(raft_wire_encode(&m, NULL, 0));
    raft_log_discard(&raft->log, part.owner);
    effects_send(fx, link_datagram(id), CHANNEL_RAFT, &part, 1);
}

bool
raft_witness_refuse(Raft *raft, Effects *fx)
{
    if (raft->witness) {
        return false;
    }
    raft_halt(raft,
              "raft: this node is no witness by its setting witnesses, "
              "but its files or its leader treat it as one",
              fx);
    return true;
}

static void
apply(void *self, uint64_t index, const RaftEntry *entry, Effects *fx)
{
    (void)self, (void)index, (void)entry, (void)fx;
}

static void
role(void *self, Effects *fx)
{
    (void)self, (void)fx;
}

static void *
freeze(void *self)
{
    (void)self;
    return NULL;
}

static size_t
frozen_read(void *frozen, uint8_t *out, size_t size)
{
    (void)frozen, (void)out, (void)size;
    return 0;
}

static bool
restore(void *self, Slice bytes)
{
    (void)self, (void)bytes;
    return true;
}

static uint64_t
digest(void *self)
{
    (void)self;
    return 0;
}

const RaftMachine raft_witness_machine = {.apply = apply,
                                          .role = role,
                                          .freeze = freeze,
                                          .frozen_read = frozen_read,
                                          .frozen_free = g_free,
                                          .restore = restore,
                                          .digest = digest};
