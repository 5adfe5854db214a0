/* SPDX-License-Identifier: Apache-2.0 */
/* Updates the shadow of a disk from facts. Every written record is pending
 * until a SYNC covers it. Pending records are not durable. */
#include "sim/protocols/raft/disk_shadow.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/probes.h"
#include "nodes/raft/raft_record.h"
#include "nodes/raft/raft_storage.h"
#include "sim/scenario/plan.h"

#define FILE_PREFIX     "raft-"
#define LOG_PREFIX      "raft-log-"
#define SNAPSHOT_PREFIX "raft-snapshot-0"

/* A written record, a new beginning of a log, or a vote. */
typedef struct DiskShadowPending {
    uint64_t file;       /* name_hash(); names would be slow to copy */
    uint64_t number;     /* number of the write at this node */
    bool snapshot;       /* a snapshot of `index` was renamed to its name */
    uint64_t index;      /* of the log; 0: a vote */
    uint64_t generation; /* of the shadow log at that index, or of the vote */
    uint64_t term;
    NodeId vote;
} Pending;

/* A SYNC that has not ended. It covers the first write_count writes to its
 * files. */
typedef struct Cover {
    Token token;
    uint64_t write_count;
    bool foreign; /* it names files, and none of them belongs to Raft */
    unsigned file_count;
    uint64_t files[SYNC_FILES_MAX]; /* name_hash() */
} Cover;

COLD static void on_damage(DiskShadowNode *node, const Fact *fact);
static bool on_write(DiskShadowNode *node, const Fact *fact);
COLD static bool on_vote(DiskShadowNode *node, const Fact *fact);
static bool on_records(DiskShadowNode *node, const Fact *fact);
COLD static void on_rename(DiskShadowNode *node, const Fact *fact);
static void on_sync(DiskShadowNode *node, const Fact *fact);
COLD static void on_recover(DiskShadowNode *node, const uint64_t *values);
static void settle(DiskShadowNode *node, const Pending *pending);
static uint64_t promised(const DiskShadowNode *node);
static void put_record(DiskShadowNode *node, uint64_t index, uint64_t term,
                       uint64_t size);
static void add_pending(DiskShadowNode *node, uint64_t file,
                        const Pending *pending);
static bool covered(const Cover *cover, uint64_t file);
static uint64_t name_hash(const void *name, size_t size);
COLD static void reopen(DiskShadowNode *node);
COLD static void crash(DiskShadowNode *node);

void
disk_shadow_fact(DiskShadow *shadow, const Fact *fact)
{
    DiskShadowNode *node = &shadow->nodes[fact->node];

    switch (fact->kind) {
    case FACT_WRITE:
        shadow->ours |= on_write(node, fact);
        break;
    case FACT_RENAME:
        on_rename(node, fact);
        break;
    case FACT_SYNC:
        on_sync(node, fact);
        break;
    case FACT_DAMAGE:
        on_damage(node, fact);
        break;
    case FACT_CRASH:
        g_array_set_size(node->covers, 0);
        if (fact->value == 0) {
            crash(node); /* power loss: unsynced writes may be lost */
        }
        break;
    case FACT_HALT:
        g_array_set_size(node->covers, 0);
        break;
    case FACT_RESTART:
        if (!node->recovering) {
            node->promised = promised(node);
        }
        if (node->failing) {
            crash(node);
        } else {
            reopen(node);
        }
        break;
    default:
        break;
    }
}

void
disk_shadow_fault(DiskShadow *shadow, const Fact *fact)
{
    if (fact->hosts == NULL ||
        !fault_kind_is((FaultKind)fact->fault_kind, FAULT_SYNC_FAILS)) {
        return;
    }
    for (unsigned id = 1; id <= shadow->node_count; id++) {
        shadow->nodes[id].failing |= fact->hosts[id] != 0;
    }
}

void
disk_shadow_probe(DiskShadow *shadow, NodeId id, const uint64_t *values,
                  uint32_t probe)
{
    DiskShadowNode *node = &shadow->nodes[id];

    if (probe == PROBE_RAFT_RECOVER) {
        on_recover(node, values);
    } else if (probe == PROBE_RAFT_TRUNCATE) {
        uint64_t from = values[0];

        node->dropped_from = MIN(node->dropped_from, from);
        node->found = MIN(node->found, MAX(from - 1, node->restored));
    } else if (probe == PROBE_RAFT_RESTORE) {
        node->restored = values[0];
    }
}

/* After a restart, everything that the node finds is durable. */
static void
on_recover(DiskShadowNode *node, const uint64_t *values)
{
    bool excused = node->damaged || node->rotten;

    if (excused) {
        /* The node has stated what is left, so no more can be expected of
         * it. */
        node->lost = MAX(node->lost, node->promised);
    }
    /* The files that a snapshot replaced are gone. */
    node->dropped_from = UINT64_MAX;
    index_ring_cut(&node->log, values[3] + 1);
    if (!node->recovering && !excused) {
        return;
    }
    node->recovering = false;
    node->damaged = false;
    if (values[3] + 1 < node->log.first) { /* an older log, or none */
        node->log.first = values[3] + 1;
        node->log.last = values[3];
    }
    node->snapshot = 0;
    node->found = values[3] > node->log.last ? values[3] : 0;
    node->vote_term = values[0];
    node->vote = (NodeId)values[1];
}

/* Records that no SYNC has covered are kept. A node may be down with them for a
 * long time, and a pending record that is not in the log would count as
 * replaced. */
void
disk_shadow_forget(DiskShadow *shadow, uint64_t first)
{
    for (unsigned i = 1; i <= shadow->node_count; i++) {
        DiskShadowNode *node = &shadow->nodes[i];
        uint64_t last = MIN(node->log.last, disk_shadow_durable(node));

        index_ring_forget(&node->log, MIN(first, last));
    }
}

/* Acknowledged data are lost. A node may refuse such a disk, and it can't
 * notice that a file is missing. Other checks judge whether the cluster
 * survives this. */
static void
on_damage(DiskShadowNode *node, const Fact *fact)
{
    node->lost = MAX(node->lost, node->recovering ? node->promised
                                                  : disk_shadow_durable(node));
    node->damaged = true;
    node->rotten |= fault_kind_is(fact->fault_kind, FAULT_ROTS);
    node->forgetful |= fact->fault_kind != FAULT_DISK_BIT_FLIP;
}

/* Returns true if the file shows that the node runs nodes/raft. */
static bool
on_write(DiskShadowNode *node, const Fact *fact)
{
    if (strcmp(fact->file, node->log_name) != 0) {
        if (strcmp(fact->file, RAFT_VOTE_FILE) == 0) {
            return on_vote(node, fact);
        }
        if (strncmp(fact->file, LOG_PREFIX, strlen(LOG_PREFIX)) != 0) {
            return false;
        }
        g_strlcpy(node->log_name, fact->file, sizeof(node->log_name));
        node->log_file = name_hash(fact->file, strlen(fact->file));
    }
    return on_records(node, fact);
}

static bool
on_vote(DiskShadowNode *node, const Fact *fact)
{
    uint64_t words[4];
    Pending pending = {.index = 0};

    if (fact->bytes.size < RAFT_VOTE_BYTES) {
        return false;
    }
    memcpy(words, fact->bytes.data, sizeof(words));
    if (GUINT64_FROM_LE(words[0]) != RAFT_VOTE_MAGIC) {
        return false;
    }
    pending.term = GUINT64_FROM_LE(words[2]);
    pending.vote = (NodeId)GUINT64_FROM_LE(words[3]);
    add_pending(node, name_hash(fact->file, strlen(fact->file)), &pending);
    return true;
}

static void
start_log(DiskShadowNode *node, uint64_t first)
{
    node->old_durable = disk_shadow_durable(node);
    for (unsigned i = 0; i < node->pending_count; i++) {
        if (node->pending[i].snapshot && node->pending[i].index == first - 1) {
            node->awaited_snapshot = first - 1;
        }
    }
    node->log.first = first;
    node->log.last = first - 1;
}

/* Handles records written to the log file log_name. */
static bool
on_records(DiskShadowNode *node, const Fact *fact)
{
    Slice left = fact->bytes;
    RaftFileHeader header;
    uint64_t index, term, size;
    bool ours = false;

    if (fact->offset == 0 && raft_record_read_file_header(left, &header)) {
        ours = true;
        left = slice_sub(left, RAFT_LOG_HEADER, left.size);
        if (header.starts_log) {
            start_log(node, header.first_index);
        }
        index_ring_cut(&node->log, header.first_index);
    }
    while (raft_record_see(left, &index, &term, &size)) {
        put_record(node, index, term, size);
        left.data += size;
        left.size -= size;
    }
    return ours;
}

/* A snapshot counts from the moment when its name is durable. Its content must
 * have been synced before. Otherwise, a restart would find it damaged, and the
 * node would halt. */
static void
on_rename(DiskShadowNode *node, const Fact *fact)
{
    Pending pending = {.snapshot = true};

    if (strncmp(fact->to, SNAPSHOT_PREFIX, strlen(SNAPSHOT_PREFIX)) == 0) {
        pending.index =
            g_ascii_strtoull(fact->to + strlen(SNAPSHOT_PREFIX) - 1, NULL, 10);
        add_pending(node, name_hash(fact->to, strlen(fact->to)), &pending);
    }
}

static void
put_record(DiskShadowNode *node, uint64_t index, uint64_t term, uint64_t size)
{
    Pending pending = {.index = index, .term = term};

    index_ring_cut(&node->log, index);
    if (index >= node->dropped_from) {
        node->dropped_from = UINT64_MAX;
    }
    if (index != node->log.last + 1) {
        node->log.first = index;
        node->log.last = index - 1;
    }
    pending.generation = ++node->generation;
    if (node->log.last >= node->log.first) {
        size += index_ring_at(&node->log, node->log.last)->prefix;
    }
    *index_ring_push(&node->log) =
        (IndexItem){pending.term, pending.generation, size};
    add_pending(node, node->log_file, &pending);
}

/* @file is the name_hash() of the file. */
static void
add_pending(DiskShadowNode *node, uint64_t file, const Pending *pending)
{
    Pending *one;

    if (RARE(node->pending_count == node->pending_capacity)) {
        node->pending_capacity = MAX(64, node->pending_capacity * 2);
        node->pending = g_renew(Pending, node->pending, node->pending_capacity);
    }
    one = &node->pending[node->pending_count++];
    *one = *pending;
    one->file = file;
    one->number = ++node->write_count;
}

static void
on_sync(DiskShadowNode *node, const Fact *fact)
{
    Cover *cover;

    g_array_set_size(node->covers, node->covers->len + 1);
    cover = &g_array_index(node->covers, Cover, node->covers->len - 1);
    cover->token = fact->token;
    cover->write_count = node->write_count;
    cover->file_count = 0;
    cover->foreign = fact->file_count > 0;
    for (unsigned i = 0; i < fact->file_count && i < SYNC_FILES_MAX; i++) {
        cover->foreign &=
            fact->files[i].size < strlen(FILE_PREFIX) ||
            memcmp(fact->files[i].data, FILE_PREFIX, strlen(FILE_PREFIX)) != 0;
        cover->files[cover->file_count++] =
            name_hash(fact->files[i].data, fact->files[i].size);
    }
    node->own_names |= fact->file_count > 0 && !cover->foreign;
}

/* Everything that the SYNC covered is durable, as far as the node can know. */
void
disk_shadow_synced(DiskShadow *shadow, NodeId id, Token token, int error)
{
    DiskShadowNode *node = &shadow->nodes[id];
    unsigned kept = 0;
    const Cover *cover;
    unsigned which = 0;

    if (error != 0) {
        node->failing = node->must_halt = true;
    }
    while (which < node->covers->len &&
           g_array_index(node->covers, Cover, which).token != token) {
        which++;
    }
    if (which == node->covers->len) {
        return;
    }
    cover = &g_array_index(node->covers, Cover, which);
    if (error != 0) {
        node->must_halt = !cover->foreign || !node->own_names;
        g_array_remove_index(node->covers, which);
        return;
    }
    for (unsigned i = 0; i < node->pending_count; i++) {
        Pending *one = &node->pending[i];

        /* Every SYNC covers the directory, and therefore a new name. */
        if (one->number <= cover->write_count &&
            (one->snapshot || covered(cover, one->file))) {
            settle(node, one);
            continue;
        }
        node->pending[kept++] = *one;
    }
    g_array_remove_index(node->covers, which);
    node->pending_count = kept;
}

static void
settle(DiskShadowNode *node, const Pending *pending)
{
    if (pending->snapshot) {
        node->snapshot = MAX(node->snapshot, pending->index);
        if (node->snapshot >= node->awaited_snapshot) {
            node->awaited_snapshot = 0;
        }
    } else if (pending->index == 0) {
        node->vote_term = pending->term;
        node->vote = pending->vote;
    } else {
        node->old_durable = MAX(node->old_durable, pending->index);
    }
}

static bool
covered(const Cover *cover, uint64_t file)
{
    for (unsigned i = 0; i < cover->file_count; i++) {
        if (cover->files[i] == file) {
            return true;
        }
    }
    return false;
}

static uint64_t
name_hash(const void *name, size_t size)
{
    return hash_bytes(name, size, 0);
}

/* Returns the last index up to which the log is durable without a gap. Records
 * that a durable snapshot covers may be missing, because their file may have
 * been removed before it was synced. */
uint64_t
disk_shadow_durable(const DiskShadowNode *node)
{
    uint64_t last = node->log.last;
    uint64_t held = MAX(node->snapshot, node->found);

    if (RARE(node->awaited_snapshot != 0)) {
        return MAX(MIN(node->old_durable, node->awaited_snapshot), held);
    }
    for (unsigned i = 0; i < node->pending_count; i++) {
        const Pending *one = &node->pending[i];

        if (!one->snapshot && one->index > held && one->index <= last &&
            index_ring_has(&node->log, one->index) &&
            index_ring_at((IndexRing *)&node->log, one->index)->hash ==
                one->generation) {
            last = one->index - 1;
            break; /* later records in the log have higher indexes */
        }
    }
    return MAX(last, held);
}

/* Returns the index up to which a restart must find the log: D2. */
static uint64_t
promised(const DiskShadowNode *node)
{
    uint64_t last = node->awaited_snapshot != 0 ? 0 : disk_shadow_durable(node);

    return MAX(MIN(last, node->dropped_from - 1),
               MAX(node->snapshot, node->found));
}

/* All files that a new incarnation gets are durable, because the simulator
 * syncs them first. */
static void
reopen(DiskShadowNode *node)
{
    for (unsigned i = 0; i < node->pending_count; i++) {
        settle(node, &node->pending[i]);
    }
    node->pending_count = 0;
}

/* Power loss: changes that no SYNC covered may survive or not. */
static void
crash(DiskShadowNode *node)
{
    if (!node->recovering) {
        node->promised = promised(node);
    }
    node->pending_count = 0;
    node->awaited_snapshot = 0;
    node->recovering = true;
}

void
disk_shadow_init(DiskShadow *shadow, unsigned node_count)
{
    shadow->node_count = node_count;
    shadow->nodes = g_new0(DiskShadowNode, node_count + 1);
    for (unsigned id = 1; id <= node_count; id++) {
        DiskShadowNode *node = &shadow->nodes[id];

        index_ring_init(&node->log, 1);
        node->dropped_from = UINT64_MAX;
        node->covers = g_array_new(FALSE, FALSE, sizeof(Cover));
    }
}

void
disk_shadow_clear(DiskShadow *shadow)
{
    for (unsigned id = 1; id <= shadow->node_count; id++) {
        index_ring_clear(&shadow->nodes[id].log);
        g_free(shadow->nodes[id].pending);
        g_array_free(shadow->nodes[id].covers, TRUE);
    }
    g_free(shadow->nodes);
}
