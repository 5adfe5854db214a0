/* SPDX-License-Identifier: Apache-2.0 */
/* Makes the durable topics a state machine of Raft. */
#include "nodes/broker/broker_cluster.h"

#include "nodes/raft/raft_inspect.h"
#include "nodes/broker/broker_facts.h"
#include "nodes/broker/broker_pattern.h"
#include "nodes/broker/broker_snapshot.h"
#include "nodes/broker/broker_topic.h"
#include "nodes/hash.h"
#include "nodes/raft/raft_monitor.h"
#include "nodes/raft/raft_transfer.h"
#include "nodes/raft/raft_witness.h"
#include "nodes/service/service_members.h"

/* A few lost packets must not end a client's connection. */
#define SILENCE_MIN (2 * SIM_S)

/* Restoring a record counts as so much for BROKER_WORK_MAX, and as 1 more for
 * so many of its bytes. */
#define RESTORE_WORK  2u
#define RESTORE_BYTES 64u

/* A follower compares its settings with the leader's so often. */
#define COMPARE_EVERY SIM_S

/* A leader that lacks memory for this time hands over. The time doubles with
 * each attempt, because all nodes may lack it. */
#define SHORT_TIME      (2 * SIM_S)
#define SHORT_DOUBLINGS 8u
#define SHORT_RESET     (3600 * SIM_S) /* without a lack; ends the doubling */

/* An item of BrokerCluster.differences. */
typedef struct Difference {
    uint64_t node, hash; /* of the names of the keys that differ */
    SimTime heard;
} Difference;

struct BrokerCluster {
    Broker *broker;
    Raft *raft;
    ServiceSettings settings;
    bool refused; /* a proposal was lost since the broker began to serve */
    bool due;     /* the next snapshot must not wait */
    bool purged;  /* a purge or deletion has made the next snapshot due */
    bool bare;    /* one has made the last due, so no entries trail it */
    BrokerSnapshot *snapshot; /* the one that Raft is reading, or NULL */
    uint64_t digest;          /* the sum of BrokerTopic.digest */
    /* The name of a replicated topic, for broker_snapshot_new(), or "". */
    char carrier[TOPIC_NAME_SIZE];
    GQueue changed; /* topics whose `digest` is outdated */
    /* The snapshot that is being restored. */
    struct {
        GByteArray *file; /* NULL if there is none, or it is borrowed */
        Slice rest;
        uint64_t digest;
        uint64_t newest; /* the topics up to this number have to go first */
        GQueue entries;  /* RaftEntry that were committed since */
        /* The snapshot knows no patterns, so TOPIC_INTERNAL stays. */
        bool keeps_patterns;
        GQueue groups; /* if so: "GROUP TOPIC" for the groups before it */
    } restoring;
    BrokerRepair patterns;
    NodeSet recent;     /* they have sent SETTINGS, so they know TOPIC_DROP */
    GTree *differences; /* a ladder of the nodes that have other settings */
    NodeId asked;       /* the leader that last got SETTINGS */
    SimTime ask_at;     /* when that leader gets the next */
    SimTime short_since, short_at; /* the first and last lack of memory */
    unsigned handovers;            /* attempts for lack of memory */
};

/* ---- the state machine ---- */

/* @topic is NULL if it never had a record. It may have been the carrier, but a
 * cluster that deletes topics has no older release left, and needs none. */
static void
drop_topic(BrokerCluster *cluster, BrokerTopic *topic,
           const TopicRecord *record)
{
    g_strlcpy(cluster->carrier, TOPIC_INTERNAL, sizeof cluster->carrier);
    if (topic == NULL) {
        return;
    }
    if (cluster->snapshot != NULL) {
        broker_snapshot_preserve(cluster->snapshot, topic, UINT64_MAX);
    }
    broker_seat(&topic->changed, NULL);
    cluster->digest -= topic->digest;
    topic->digest = 0;
    broker_topic_apply(topic, record);
    if (!cluster->broker->serving) {
        broker_topic_free(topic);
    }
}

static void
apply_record(BrokerCluster *cluster, const TopicRecord *record)
{
    Broker *broker = cluster->broker;
    char name[TOPIC_NAME_SIZE];
    BrokerTopic *topic;
    int count;

    topic = g_tree_lookup(broker->topics, topic_name_copy(record->topic, name));
    cluster->purged |=
        record->kind == TOPIC_DROP || topic_record_purges(record);
    if (record->kind == TOPIC_DROP) {
        drop_topic(cluster, topic, record);
        return;
    }
    if (topic == NULL) {
        topic = broker_topic_new(broker, name, true);
    }
    /* A snapshot replaces all older topics. */
    g_assert(topic->number > cluster->restoring.newest ||
             cluster->restoring.keeps_patterns);
    if (cluster->snapshot != NULL) {
        broker_snapshot_preserve(
            cluster->snapshot, topic,
            record->kind == TOPIC_TRIM
                ? MAX(record->floor, record->offset + record->count)
                : 0);
    }
    if (topic != broker->internal) {
        broker_seat(&topic->changed, &cluster->changed);
        if (cluster->carrier[0] == '\0') {
            g_strlcpy(cluster->carrier, name, sizeof cluster->carrier);
        }
    }
    count = g_tree_nnodes(topic->stored->cursors);
    broker_topic_apply(topic, record);
    if (topic == broker->internal &&
        count != g_tree_nnodes(topic->stored->cursors)) {
        cluster->patterns.hash ^=
            hash_bytes(record->group.data, record->group.size, 0);
    }
}

/* The patterns of @topic forget a deleted @group. A leader that knows them has
 * proposed that before the deletion, but other leaders have not. */
static void
forget_group(BrokerCluster *cluster, Slice topic, Slice group)
{
    Broker *broker = cluster->broker;
    char name[TOPIC_NAME_SIZE], member[TOPIC_NAME_SIZE], key[TOPIC_NAME_SIZE];

    while (!broker->serving &&
           broker_pattern_find_key(broker, topic_name_copy(topic, name),
                                   topic_name_copy(group, member), key)) {
        apply_record(cluster,
                     &(TopicRecord){.kind = TOPIC_DELETE,
                                    .epoch = broker->internal->stored->epoch,
                                    .topic = slice_text(TOPIC_INTERNAL),
                                    .group = slice_text(key)});
    }
}

/* Skips @bytes unless they are a record of TOPIC_INTERNAL. So a later release
 * can store other things in the same way. */
static void
apply_internal(BrokerCluster *cluster, Slice bytes)
{
    TopicRecord record;

    if (topic_record_read(bytes, &record) &&
        topic_record_is_internal(&record)) {
        apply_record(cluster, &record);
    }
}

static bool
apply_bytes(BrokerCluster *cluster, Slice bytes)
{
    TopicRecord record;

    if (!topic_record_read(bytes, &record)) {
        return false;
    }
    if (topic_record_is_internal(&record)) { /* a snapshot without a carrier */
        g_strlcpy(cluster->carrier, TOPIC_INTERNAL, sizeof cluster->carrier);
    }
    apply_record(cluster, &record);
    if (record.kind == TOPIC_TRIM && record.frames.size > 0) {
        apply_internal(cluster, record.frames);
    } else if (record.kind == TOPIC_DELETE) {
        forget_group(cluster, record.topic, record.group);
    }
    return true;
}

static void
apply_entry(BrokerCluster *cluster, const RaftEntry *entry)
{
    if (entry->kind == RAFT_NOOP) {
        apply_internal(cluster, entry->data);
    } else if (cluster->raft->phase != RAFT_HALTED &&
               !apply_bytes(cluster, entry->data)) {
        raft_halt(cluster->raft,
                  "broker: the log has a command of another program or version",
                  cluster->broker->turn.fx);
    }
}

static void
apply(void *self, uint64_t index, const RaftEntry *entry, Effects *fx)
{
    BrokerCluster *cluster = self;
    RaftEntry *copy;

    (void)fx;
    broker_facts_entry(cluster->broker, index, true, entry->data);
    if (!cluster->raft->restoring) {
        g_assert(cluster->restoring.entries.length == 0);
        apply_entry(cluster, entry);
        return;
    }
    copy = g_memdup2(entry, sizeof *entry);
    copy->data = slice_keep(entry->data);
    g_queue_push_tail(&cluster->restoring.entries, copy);
}

/* The next entries may be those of another leader. */
static void
role(void *self, Effects *fx)
{
    BrokerCluster *cluster = self;

    (void)fx;
    if (cluster->broker->serving && cluster->raft->role != RAFT_LEADER) {
        broker_resign(cluster->broker);
    }
}

/* Raft asks often, so the cost depends only on the topics that have changed. */
static uint64_t
digest(void *self)
{
    BrokerCluster *cluster = self;
    BrokerTopic *topic;

    while ((topic = g_queue_peek_head(&cluster->changed)) != NULL) {
        broker_seat(&topic->changed, NULL);
        cluster->digest -= topic->digest;
        topic->digest = topic_digest(topic->stored);
        cluster->digest += topic->digest;
    }
    return 1 + cluster->digest;
}

static void *
freeze(void *self)
{
    BrokerCluster *cluster = self;

    g_assert(cluster->snapshot == NULL);
    cluster->bare = cluster->purged;
    cluster->purged = false;
    cluster->due = false;
    cluster->snapshot = broker_snapshot_new(cluster->broker, cluster->carrier);
    return cluster;
}

static size_t
frozen_read(void *self, uint8_t *out, size_t size)
{
    return broker_snapshot_read(((BrokerCluster *)self)->snapshot, out, size);
}

static void
frozen_free(void *self)
{
    g_clear_pointer(&((BrokerCluster *)self)->snapshot, broker_snapshot_free);
}

static void
free_entry(void *entry)
{
    slice_drop(&((RaftEntry *)entry)->data);
    g_free(entry);
}

static void
end_restoring(BrokerCluster *cluster)
{
    g_clear_pointer(&cluster->restoring.file, g_byte_array_unref);
    g_queue_clear_full(&cluster->restoring.entries, free_entry);
}

/* Returns true if the snapshot in @bytes begins with TOPIC_INTERNAL. */
static bool
has_patterns(Slice bytes)
{
    TopicRecord record;
    Slice first;

    return topic_frames_next(&bytes, &first) &&
           topic_record_read(first, &record) &&
           ((record.kind == TOPIC_TRIM && record.frames.size > 0) ||
            topic_record_is_internal(&record));
}

static void
restore_later(void *self, GByteArray *file, Slice bytes, uint64_t expected)
{
    BrokerCluster *cluster = self;

    g_assert(!cluster->broker->serving);
    end_restoring(cluster);
    cluster->restoring.file = file != NULL ? g_byte_array_ref(file) : NULL;
    cluster->restoring.rest = bytes;
    cluster->restoring.digest = expected;
    cluster->restoring.newest = cluster->broker->made_topic_count;
    cluster->carrier[0] = '\0';
    cluster->restoring.keeps_patterns =
        cluster->broker->internal != NULL && !has_patterns(bytes);
    if (cluster->restoring.keeps_patterns) {
        cluster->due = true; /* its own snapshot stores them */
    } else {
        g_queue_clear_full(&cluster->restoring.groups, g_free);
        cluster->patterns.hash = 0;
    }
}

static void
free_old_topic(BrokerCluster *cluster, BrokerTopic *topic)
{
    g_assert(!topic->open && topic->groups->len == 0 && topic->replies == 0);
    if (cluster->snapshot != NULL) {
        broker_snapshot_preserve(cluster->snapshot, topic, UINT64_MAX);
    }
    if (cluster->restoring.keeps_patterns) {
        LADDER_EACH (node, topic->stored->cursors) {
            g_queue_push_tail(&cluster->restoring.groups,
                              g_strconcat(g_tree_node_key(node), " ",
                                          topic->stored->name, NULL));
        }
    }
    cluster->digest -= topic->digest;
    broker_topic_free(topic);
}

/* A group that is missing in the snapshot was deleted. */
static void
check_old_group(BrokerCluster *cluster)
{
    g_autofree char *group = g_queue_pop_head(&cluster->restoring.groups);
    char *name = strchr(group, ' ');
    const BrokerTopic *topic;

    *name++ = '\0';
    topic = g_tree_lookup(cluster->broker->topics, name);
    if (topic != NULL && !g_tree_lookup(topic->stored->cursors, group)) {
        forget_group(cluster, slice_text(name), slice_text(group));
    }
}

/* Frees the old topics and applies the snapshot, until request_work is @most.
 * Returns false if the snapshot is damaged. */
static bool
restore_piece(BrokerCluster *cluster, uint64_t most)
{
    Broker *broker = cluster->broker;
    BrokerTopic *topic;
    Slice record;

    g_assert(!broker->serving);
    for (; broker->request_work < most; broker->request_work += RESTORE_WORK) {
        topic = ladder_item(g_tree_upper_bound(
            broker->topics,
            cluster->restoring.keeps_patterns ? TOPIC_INTERNAL : ""));
        if (topic != NULL && topic->number <= cluster->restoring.newest) {
            free_old_topic(cluster, topic);
        } else if (cluster->restoring.rest.size == 0 &&
                   cluster->restoring.groups.length > 0) {
            check_old_group(cluster);
        } else if (!topic_frames_next(&cluster->restoring.rest, &record)) {
            return cluster->restoring.rest.size == 0;
        } else if (apply_bytes(cluster, record)) {
            broker->request_work += record.size / RESTORE_BYTES;
        } else {
            return false;
        }
    }
    return true;
}

static bool
restore(void *self, Slice bytes)
{
    restore_later(self, NULL, bytes, 0);
    return restore_piece(self, UINT64_MAX);
}

static const RaftMachine machine = {.apply = apply,
                                    .role = role,
                                    .freeze = freeze,
                                    .frozen_read = frozen_read,
                                    .frozen_free = frozen_free,
                                    .restore = restore,
                                    .digest = digest,
                                    .apply_optional = apply,
                                    .restore_later = restore_later};

/* ---- the node ---- */

bool
broker_cluster_make(Broker *broker, const NodeSetup *setup, char *error,
                    size_t error_size)
{
    BrokerCluster *cluster;
    RaftSettings settings;
    const char *cause;

    if (setup->node_count > RAFT_MEMBERS_MAX) {
        g_snprintf(error, error_size, "broker: %u nodes, expected 1 to %u",
                   setup->node_count, RAFT_MEMBERS_MAX);
        return false;
    }
    cluster = broker->cluster = g_new0(BrokerCluster, 1);
    cluster->broker = broker;
    cluster->differences = ladder_new();
    service_settings_read(&cluster->settings, broker->settings.raft->str, error,
                          error_size);
    settings = cluster->settings.raft;
    if (settings.founders == 0) {
        settings.founders = setup->founders;
    }
    cluster->raft =
        raft_new(setup->self, setup->node_count, &settings, &machine, cluster);
    cluster->raft->unsafe_recover = setup->unsafe_recover;
    cluster->raft->is_new_program = true;
    cluster->raft->buggify = setup->buggify;
    raft_set_host(cluster->raft, setup->peers);
    raft_monitor_attach(cluster->raft, setup->monitor);
    inspect_add(setup, raft_inspect, cluster->raft);
    broker->turn.last_token = &cluster->raft->last_token;
    if ((cause = raft_witness_check(cluster->raft)) != NULL) {
        g_snprintf(error, error_size, "witnesses: %s", cause);
    }
    return cause == NULL;
}

void
broker_cluster_free(BrokerCluster *cluster)
{
    raft_free(cluster->raft);
    end_restoring(cluster);
    g_queue_clear_full(&cluster->restoring.groups, g_free);
    g_tree_unref(cluster->differences);
    g_free(cluster);
}

uint64_t
broker_cluster_configure(BrokerCluster *cluster, GString *kept)
{
    uint64_t founders = cluster->raft->settings.founders; /* maybe the host's */
    uint64_t counts[2];

    service_settings_change(&cluster->settings,
                            cluster->broker->settings.raft->str, counts, kept);
    cluster->raft->settings = cluster->settings.raft;
    cluster->raft->settings.founders = founders;
    return counts[1];
}

void
broker_cluster_begin(BrokerCluster *cluster, const Input *input)
{
    const RaftSettings *wanted = &cluster->settings.raft;
    RaftSettings *settings = &cluster->raft->settings;
    const Broker *broker = cluster->broker;
    bool due = cluster->due || cluster->purged;

    settings->snapshot_threshold =
        MIN(wanted->snapshot_threshold, due ? 1 : UINT64_MAX);
    settings->snapshot_spacing = due ? 0 : wanted->snapshot_spacing;
    settings->snapshot_trailing = cluster->bare ? 0 : wanted->snapshot_trailing;
    cluster->raft->memory_budget =
        MIN(broker->settings.memory_limit, broker->memory_budget);
    cluster->refused = cluster->refused && cluster->broker->serving;
    if (BUG(BROKER_STALE_REPLICA)) {
        cluster->raft->votes_blindly =
            input->kind == INPUT_START ||
            (cluster->raft->votes_blindly && cluster->raft->leader == 0);
    }
    raft_begin(cluster->raft, input);
}

void
broker_cluster_handle(BrokerCluster *cluster, const Input *input)
{
    raft_handle(cluster->raft, input, cluster->broker->turn.fx);
    cluster->broker->halted = cluster->raft->phase == RAFT_HALTED;
}

void
broker_cluster_end(BrokerCluster *cluster)
{
    /* Otherwise a journal could take the answer to a SYNC of Raft. */
    g_assert(cluster->broker->turn.last_token == &cluster->raft->last_token);
    /* A snapshot would lose the groups of patterns, so the log keeps them. */
    if (cluster->broker->internal != NULL && cluster->carrier[0] == '\0') {
        cluster->raft->settings.snapshot_threshold = 0;
    }
    if (!cluster->broker->serving) {
        cluster->patterns.index = cluster->raft->log.last_index;
    }
    raft_end(cluster->raft, cluster->broker->turn.fx);
    cluster->broker->halted = cluster->raft->phase == RAFT_HALTED;
}

bool
broker_cluster_is_restoring(const BrokerCluster *cluster)
{
    return cluster->raft->restoring;
}

void
broker_cluster_continue(BrokerCluster *cluster)
{
    Broker *broker = cluster->broker;
    Raft *raft = cluster->raft;
    uint64_t most =
        MIN(BROKER_WORK_MAX, raft->settings.snapshot_chunk / RESTORE_BYTES + 1);
    RaftEntry *entry;

    if (cluster->restoring.file != NULL) {
        bool good = restore_piece(cluster, most);
        /* Each piece hashes its own topics. */
        bool equal = digest(cluster) == cluster->restoring.digest;

        if (!good || (broker->request_work < most && !equal)) {
            raft_halt(raft,
                      "raft: the snapshot is intact, but cannot be restored",
                      broker->turn.fx);
        } else if (broker->request_work < most) {
            g_clear_pointer(&cluster->restoring.file, g_byte_array_unref);
        }
    }
    while (cluster->restoring.file == NULL && broker->request_work < most &&
           (entry = g_queue_pop_head(&cluster->restoring.entries)) != NULL) {
        apply_entry(cluster, entry);
        broker->request_work += RESTORE_WORK;
        free_entry(entry);
    }
    raft->restoring = cluster->restoring.file != NULL ||
                      cluster->restoring.entries.length > 0;
    broker->halted = raft->phase == RAFT_HALTED;
}

bool
broker_cluster_is_ready(const BrokerCluster *cluster)
{
    return cluster->raft->phase == RAFT_ACTIVE;
}

bool
broker_cluster_leads(const BrokerCluster *cluster)
{
    return cluster->raft->role == RAFT_LEADER &&
           cluster->raft->transfer_to == 0 && !cluster->refused;
}

void
broker_cluster_lacks_memory(BrokerCluster *cluster)
{
    Turn *turn = &cluster->broker->turn;

    if (turn->now - cluster->short_at > SHORT_TIME) {
        cluster->short_since = turn->now;
    }
    if (turn->now - cluster->short_at > SHORT_RESET) {
        cluster->handovers = 0;
    }
    cluster->short_at = turn->now;
    if (turn->now - cluster->short_since >= SHORT_TIME << cluster->handovers &&
        !BUG(BROKER_SHORT_LEADER_STAYS) &&
        raft_transfer_begin(cluster->raft, 0) == NULL) {
        turn_log(turn, PROBE_LOG_WARNING,
                 "the leader lacks memory, and hands over");
        cluster->handovers = MIN(cluster->handovers + 1, SHORT_DOUBLINGS);
        cluster->short_since = turn->now;
    }
}

/* A new leader appends an entry, so its log ends in its own term. */
bool
broker_cluster_may_serve(const BrokerCluster *cluster)
{
    return broker_cluster_leads(cluster) && !cluster->raft->restoring &&
           cluster->raft->applied_index == cluster->raft->log.last_index;
}

size_t
broker_cluster_batch_max(const BrokerCluster *cluster)
{
    return cluster != NULL ? controller_batch_max(&cluster->raft->controller,
                                                  cluster->raft->now, 0)
                           : SIZE_MAX;
}

uint64_t
broker_cluster_term(const BrokerCluster *cluster)
{
    return cluster != NULL ? cluster->raft->term : 0;
}

/* The other nodes have time for two elections. */
SimTime
broker_cluster_silence(const BrokerCluster *cluster)
{
    return cluster != NULL
               ? MAX(SILENCE_MIN,
                     2 * cluster->settings.raft.election_timeout.high)
               : SIM_NEVER;
}

NodeId
broker_cluster_leader(const BrokerCluster *cluster, Slice *address)
{
    const Raft *raft = cluster->raft;
    NodeId leader = raft->leader == raft->self ? 0 : raft->leader;

    if (address != NULL) {
        const NodePeers *host = raft->host;
        const char *all = host != NULL && leader - 1 < host->node_count
                              ? host->nodes[leader].client_addresses
                              : NULL;

        *address =
            all != NULL ? slice_text(all) : raft_client_address(raft, leader);
    }
    return leader;
}

void
broker_cluster_count_files(const BrokerCluster *cluster, uint64_t *files,
                           uint64_t *bytes)
{
    const Raft *raft = cluster->raft;
    const GPtrArray *segments = raft->log.segments;

    *files += segments->len + (raft->snapshot.index > 0);
    *bytes += raft->snapshot.size;
    if (segments->len > 0) {
        *bytes += broker_excess(raft->log.end_offset,
                                ((RaftSegment *)segments->pdata[0])->offset);
    }
}

void
broker_cluster_propose(BrokerCluster *cluster, const TopicRecord *record)
{
    uint8_t head[TOPIC_RECORD_HEAD_MAX];
    size_t size = topic_record_head(record, head);
    Bytes *data = bytes_new(size + record->frames.size);

    g_assert(cluster->broker->serving && !cluster->raft->restoring);
    memcpy(data->data, head, size);
    if (record->frames.size > 0) {
        memcpy(data->data + size, record->frames.data, record->frames.size);
    }
    cluster->refused =
        cluster->refused ||
        raft_propose(cluster->raft,
                     topic_record_is_internal(record) ? RAFT_NOOP
                                                      : RAFT_COMMAND,
                     slice_bytes(data), cluster->broker->turn.fx) == 0;
    if (!cluster->refused) {
        broker_facts_entry(cluster->broker, cluster->raft->log.last_index,
                           false, slice_bytes(data));
    }
    if (record->kind == TOPIC_DELETE || topic_record_is_internal(record)) {
        cluster->patterns.index = cluster->raft->log.last_index;
    }
    bytes_unref(data);
}

bool
broker_cluster_administer(BrokerCluster *cluster, LinkId link, Slice bytes)
{
    Turn *turn = &cluster->broker->turn;
    ServiceReply reply = {0};
    uint8_t *head, *tail;
    Slice parts[3];

    if (!service_members_asked(bytes)) {
        return false;
    }
    service_members_answer(cluster->raft, false, cluster->broker->permits, link,
                           bytes, &reply, turn->fx);
    reply.node = cluster->raft->self;
    head = effects_alloc(turn->fx, SERVICE_WIRE_HEAD_MAX);
    tail = effects_alloc(turn->fx, SERVICE_WIRE_HEAD_MAX);
    parts[0] = slice_of(head, 0);
    parts[1] =
        reply.value.size > 0 ? turn_keep(turn, reply.value) : slice_text("");
    parts[2] = slice_of(tail, 0);
    service_wire_encode(&reply, head, &parts[0].size, tail, &parts[2].size);
    effects_send(turn->fx, link, link_channel(link), parts, 3);
    slice_drop(&reply.value);
    return true;
}

/* ---- the settings and patterns of other nodes ---- */

static uint64_t
tag_of(const BrokerPacket *packet)
{
    return hash_bytes(packet->body.data, packet->body.size,
                      packet->kind == BROKER_PATTERNS
                          ? 2 * packet->offset + packet->last
                          : 0);
}

void
broker_cluster_send(BrokerCluster *cluster, NodeId to, BrokerPacket packet)
{
    Effects *fx = cluster->broker->turn.fx;
    uint8_t *head = effects_alloc(fx, broker_packet_head_max(&packet));
    Slice parts[2] = {[1] = turn_keep(&cluster->broker->turn, packet.body)};

    g_assert(to != 0 && to != cluster->raft->self);
    packet.tag = tag_of(&packet);
    parts[0] = slice_sub(slice_of(head, broker_packet_head(&packet, head)),
                         FRAME_HEADER, SIZE_MAX);
    effects_send(fx, link_datagram(to), CHANNEL_BROKER, parts, 2);
}

static void
send_settings(BrokerCluster *cluster, NodeId to, bool answer)
{
    uint64_t hashes[BROKER_TOPIC_KEYS] = {0};
    BrokerPacket packet = {.kind = BROKER_SETTINGS,
                           .last = answer,
                           .epoch = cluster->patterns.hash,
                           .body = slice_of(hashes, sizeof hashes)};

    for (unsigned i = 0; i < BROKER_TOPIC_KEYS; i++) {
        hashes[i] = GUINT64_TO_LE(cluster->broker->settings.hashes[i]);
    }
    broker_cluster_send(cluster, to, packet);
}

/* A witness never leads, so its settings have no effect. */
void
broker_cluster_tick(BrokerCluster *cluster)
{
    NodeId leader = broker_cluster_leader(cluster, NULL);
    SimTime now = cluster->broker->turn.now;

    cluster->patterns.differ &= leader == cluster->asked;
    if (!cluster->raft->restoring) {
        broker_pattern_send_page(cluster->broker, &cluster->patterns, leader,
                                 cluster->raft->applied_index);
    }
    if (leader != 0 && !cluster->raft->witness &&
        (leader != cluster->asked || now >= cluster->ask_at)) {
        cluster->asked = leader;
        cluster->ask_at = now + COMPARE_EVERY;
        send_settings(cluster, leader, false);
    }
}

static void
note_difference(BrokerCluster *cluster, NodeId node, const GString *names)
{
    Turn *turn = &cluster->broker->turn;
    Difference *old = ladder_find(cluster->differences, node);
    Difference fresh = {node, hash_bytes(names->str, names->len, 0), turn->now};

    if (names->len > 0 && (old == NULL || old->hash != fresh.hash)) {
        TURN_LOG(turn, WARNING,
                 "the settings of topics differ from those of node %u in: %s; "
                 "a change of the leader may lose messages, so give all nodes "
                 "the same",
                 node, names->str);
    } else if (names->len == 0 && old != NULL) {
        TURN_LOG(turn, INFO, "node %u has the same settings of topics again",
                 node);
    }
    g_tree_remove(cluster->differences, &fresh);
    if (names->len > 0) {
        ladder_add(cluster->differences, &fresh, sizeof fresh);
    }
}

void
broker_cluster_compare(BrokerCluster *cluster, NodeId from, Slice bytes)
{
    g_autoptr(GString) names = g_string_new(NULL);
    uint64_t hashes[BROKER_TOPIC_KEYS];
    BrokerPacket packet;

    if (!broker_packet_read(bytes, &packet) || packet.tag != tag_of(&packet) ||
        from - 1 >= cluster->raft->node_count || from == cluster->raft->self) {
        return;
    }
    if (packet.kind == BROKER_PATTERNS) {
        broker_pattern_hear_page(cluster->broker, &cluster->patterns, from,
                                 &packet, cluster->raft->applied_index);
    }
    if (packet.kind != BROKER_SETTINGS || packet.body.size < sizeof hashes) {
        return;
    }
    memcpy(hashes, packet.body.data, sizeof hashes);
    for (unsigned i = 0; i < BROKER_TOPIC_KEYS; i++) {
        hashes[i] = GUINT64_FROM_LE(hashes[i]);
    }
    broker_settings_compare(&cluster->broker->settings, hashes, names);
    note_difference(cluster, from, names);
    node_set_add(&cluster->recent, from);
    if (!packet.last) {
        send_settings(cluster, from, true);
    } else if (from == cluster->asked && !cluster->patterns.differ) {
        cluster->patterns.differ = packet.epoch != cluster->patterns.hash;
        cluster->patterns.after[0] = '\0';
    }
}

NodeId
broker_cluster_outdated(const BrokerCluster *cluster)
{
    const Raft *raft = cluster->raft;

    for (unsigned i = 0; i < raft->configuration->count; i++) {
        NodeId id = raft->configuration->members[i].id;

        if (id != raft->self && !node_set_has(&raft->settings.witnesses, id) &&
            !node_set_has(&cluster->recent, id)) {
            return id;
        }
    }
    return 0;
}

uint64_t
broker_cluster_differences(const BrokerCluster *cluster)
{
    uint64_t count = 0;

    LADDER_EACH (node, cluster->differences) {
        const Difference *difference = ladder_item(node);

        count +=
            cluster->broker->turn.now - difference->heard < 5 * COMPARE_EVERY;
    }
    return count;
}
