/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the notes of live_lost_data.h, and admits or refuses peers by
 * theirs. */
#include <string.h>

#include "nodes/live/util/live_log.h"
#include "nodes/live/network/live_network_private.h"
#include "nodes/live/identity/live_program_label.h"

/* While a peer with a wrong data folder tries again and again, the log says so
 * once in this time. */
#define REFUSAL_MS 600000u

/* The note of LIVE_CHANNEL_CLUSTER. Its integers are big-endian. */
typedef struct ClusterNote {
    uint64_t cluster, recoveries, word; /* of LiveOrigin */
    uint64_t node_count;
    uint64_t unmarked; /* 1: the sender needs --found to found a cluster */
    uint64_t witnesses[NODE_SET_WORDS];
    char label[LIVE_LABEL_SIZE];
} ClusterNote;

static const char *const reasons[] = {
    [LIVE_FOLDER_BAD_NOTE] = "the note about its data folder is damaged",
    [LIVE_FOLDER_PEER_LOST] =
        "it has another data folder than before, or belongs to another "
        "cluster; see LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_PEER_OLD] =
        "it has an older copy of its data folder; see LOST DATA in "
        "seedbed-node(1)",
    [LIVE_FOLDER_SELF_LOST] = "it knows this node with another data folder",
    [LIVE_FOLDER_SELF_OLD] =
        "it remembers a later start of this node than the data folder",
    [LIVE_FOLDER_NOT_STORED] =
        "cannot store its new identity, start or addresses",
    [LIVE_FOLDER_FOREIGN] = "its data folder belongs to another cluster; see "
                            "LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_PEER_LATE] = "the cluster was founded without its data "
                              "folder; see LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_SELF_LATE] = "its cluster was founded without this node's "
                              "data folder; see LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_PEER_EXCLUDED] = "the cluster was recovered by force without "
                                  "it; see LOST MAJORITY in seedbed-node(1)",
    [LIVE_FOLDER_SELF_EXCLUDED] =
        "its cluster was recovered by force without this node",
    [LIVE_FOLDER_OTHER_RECOVERY] =
        "two survivors were recovered by force, so there are two clusters; "
        "stop one, see LOST MAJORITY in seedbed-node(1)",
    [LIVE_FOLDER_OTHER_BACKUP] =
        "the two nodes were not restored from the same backup with the same "
        "--attempt; see BACKUP in seedbed-node(1)",
    [LIVE_FOLDER_OTHER_WITNESSES] =
        "it has other witnesses; compare config.witnesses of both nodes",
    [LIVE_FOLDER_OTHER_PROGRAM] = "it has another program or other services; "
                                  "see OTHER PROGRAMS in seedbed-node(1)",
    [LIVE_FOLDER_PEER_EARLY] = "it has no peer line here, and only a cluster "
                               "with an identity takes new nodes",
};

static uint64_t
cluster_of(const LiveNetwork *net)
{
    return net->folders == NULL ? 0 : live_folders_cluster(net->folders);
}

static void
send_note(LiveConnection *conn, Channel channel, const uint8_t *note,
          size_t size)
{
    const LivePeer *peer = conn->owner;
    uint8_t header[LIVE_FRAME_HEADER];

    live_frame_put(channel, peer->net->config->self, size, header);
    live_connection_send(conn, header, sizeof header);
    live_connection_send(conn, note, size);
}

static void
send_peers(const LivePeer *peer)
{
    uint8_t note[LIVE_PEERS_NOTE_MAX];

    if (peer->conn != NULL && peer->conn->connected) {
        send_note(peer->conn, LIVE_CHANNEL_PEERS, note,
                  live_folders_note_peers(peer->net->folders, note));
    }
}

void
live_notes_send_addresses(const LivePeer *peer)
{
    if (peer->net->known != NULL && peer->conn != NULL &&
        peer->conn->connected) {
        g_autoptr(GString) note = live_peers_note(peer->net->known);

        send_note(peer->conn, LIVE_CHANNEL_ADDRESSES,
                  (const uint8_t *)note->str, note->len);
    }
}

static void
send_cluster(const LivePeer *peer)
{
    const LiveConfig *config = peer->net->config;
    LiveOrigin origin = live_folders_origin(peer->net->folders);
    ClusterNote note = {.cluster = GUINT64_TO_BE(origin.cluster),
                        .recoveries = GUINT64_TO_BE(origin.recoveries),
                        .word = GUINT64_TO_BE(origin.word),
                        .node_count = GUINT64_TO_BE(config->node_count),
                        .unmarked = GUINT64_TO_BE(peer->net->unmarked)};

    for (unsigned i = 0; i < NODE_SET_WORDS; i++) {
        note.witnesses[i] = GUINT64_TO_BE(config->witnesses.words[i]);
    }
    g_strlcpy(note.label, config->label, sizeof note.label);
    send_note(peer->conn, LIVE_CHANNEL_CLUSTER, (const uint8_t *)&note,
              sizeof note);
}

void
live_network_tell_cluster(LiveNetwork *net)
{
    for (NodeId id = 1; id <= net->config->node_count; id++) {
        if (net->peers[id].conn != NULL && net->peers[id].conn->connected) {
            send_cluster(&net->peers[id]);
        }
    }
}

void
live_notes_send(const LivePeer *peer)
{
    const LiveFolders *folders = peer->net->folders;
    uint8_t note[LIVE_FOLDER_NOTE_SIZE], starts[LIVE_STARTS_NOTE_SIZE];

    if (folders == NULL) {
        return;
    }
    send_cluster(peer);
    live_folders_note(folders, peer->id, note);
    send_note(peer->conn, LIVE_CHANNEL_FOLDERS, note, sizeof note);
    live_folders_note_starts(folders, peer->id, starts);
    send_note(peer->conn, LIVE_CHANNEL_STARTS, starts, sizeof starts);
    live_notes_send_addresses(peer);
    send_peers(peer);
}

/* Closes the connection of a peer whose data folder is wrong. */
static void
refuse(LiveConnection *conn, const char *why)
{
    LiveNetwork *net = conn->owner;
    LivePeer *peer = &net->peers[conn->peer];
    uint64_t now = uv_now(net->loop);

    if (peer->refusal != why || now >= peer->refusal_until) {
        live_log_warning("refused a connection from node %u: %s", conn->peer,
                         why);
        peer->refusal = why;
        peer->refusal_until = now + REFUSAL_MS;
    }
    live_connection_kill(conn);
}

/* Returns true if @verdict is good. Otherwise it closes @conn, and may end this
 * node. */
static bool
enforce(LiveConnection *conn, LiveFolderVerdict verdict)
{
    LiveNetwork *net = conn->owner;

    if (verdict == LIVE_FOLDER_GOOD) {
        return true;
    }
    refuse(conn, reasons[verdict]);
    if (verdict == LIVE_FOLDER_SELF_LOST || verdict == LIVE_FOLDER_SELF_OLD ||
        verdict == LIVE_FOLDER_SELF_EXCLUDED) {
        net->has_lost = true;
        net->lost(net->user, conn->peer, verdict);
    }
    return false;
}

/* Returns true if this node can tell whether the peer of @conn belongs to its
 * cluster. A founder that lags can, because members know its folder. */
static bool
knows_cluster(const LiveConnection *conn)
{
    const LiveNetwork *net = conn->owner;

    return live_folders_origin(net->folders).cluster != 0 ||
           (conn->origin.cluster != 0 && !live_folders_spare(net->folders));
}

/* Returns the one of the two nodes that is new, if the other has a cluster.
 * Otherwise returns 0. */
static NodeId
newcomer(const LiveConnection *conn)
{
    const LiveNetwork *net = conn->owner;

    if (conn->origin.cluster != 0) {
        return live_folders_spare(net->folders) ? net->config->self : 0;
    }
    return knows_cluster(conn) && conn->peer > live_config_founders(net->config)
               ? conn->peer
               : 0;
}

/* Returns true if the program may hear from the peer of @conn. Before that,
 * this node learns the nodes that the peer knows. */
static bool
hear(LiveConnection *conn)
{
    LiveNetwork *net = conn->owner;

    if (net->folders != NULL &&
        (conn->admitted || conn->peer <= net->config->node_count) &&
        !enforce(conn,
                 live_folders_hear(net->folders, conn->peer, &conn->origin))) {
        return false;
    }
    if (conn->addresses != NULL && conn->admitted && net->known != NULL &&
        knows_cluster(conn)) {
        g_autofree char *note = g_steal_pointer(&conn->addresses);

        if (!enforce(conn, live_peers_learn(net->known, conn->peer,
                                            newcomer(conn), note))) {
            return false;
        }
        live_network_grow(net);
    }
    return conn->peer <= net->config->node_count;
}

static LiveFolderVerdict
read_cluster(LiveConnection *conn, Slice bytes)
{
    const LiveNetwork *net = conn->owner;
    ClusterNote note;
    NodeSet witnesses;
    uint64_t count;

    if (bytes.size != sizeof note) {
        return LIVE_FOLDER_BAD_NOTE;
    }
    memcpy(&note, bytes.data, sizeof note);
    conn->origin = (LiveOrigin){GUINT64_FROM_BE(note.cluster),
                                GUINT64_FROM_BE(note.recoveries),
                                GUINT64_FROM_BE(note.word)};
    for (unsigned i = 0; i < NODE_SET_WORDS; i++) {
        witnesses.words[i] = GUINT64_FROM_BE(note.witnesses[i]);
    }
    /* While a cluster grows, only some nodes know the new witness. */
    count = GUINT64_FROM_BE(note.node_count);
    for (NodeId id = 1; id <= MIN(count, net->config->node_count); id++) {
        conn->disagrees |=
            !live_peers_agree(net->config, newcomer(conn), id, &witnesses);
    }
    net->peers[conn->peer].unmarked = note.unmarked != 0;
    net->peers[conn->peer].other_program =
        strncmp(note.label, net->config->label, sizeof note.label) != 0;
    return net->peers[conn->peer].other_program ? LIVE_FOLDER_OTHER_PROGRAM
                                                : LIVE_FOLDER_GOOD;
}

static LiveFolderVerdict
judge(LiveFolders *folders, LiveConnection *conn, const LiveFrame *frame)
{
    const LiveNetwork *net = conn->owner;
    LiveFolderVerdict verdict;
    Slice note = frame->bytes;

    switch (frame->channel) {
    case LIVE_CHANNEL_CLUSTER:
        return read_cluster(conn, note);
    case LIVE_CHANNEL_ADDRESSES:
        g_free(conn->addresses);
        conn->addresses = g_strndup((const char *)note.data, note.size);
        return LIVE_FOLDER_GOOD;
    case LIVE_CHANNEL_FOLDERS:
        if (conn->peer > net->config->node_count && !knows_cluster(conn) &&
            !live_folders_spare(folders)) {
            return LIVE_FOLDER_PEER_EARLY;
        }
        verdict = live_folders_judge_cluster(folders, conn->peer, &conn->origin,
                                             note);
        if (verdict == LIVE_FOLDER_GOOD && conn->disagrees) {
            return LIVE_FOLDER_OTHER_WITNESSES;
        }
        return verdict == LIVE_FOLDER_GOOD
                   ? live_folders_judge(folders, conn->peer, note)
                   : verdict;
    case LIVE_CHANNEL_STARTS:
        return live_folders_judge_starts(folders, conn->peer, note);
    default:
        verdict = live_folders_learn(folders, note);
        conn->admitted = verdict == LIVE_FOLDER_GOOD;
        return verdict;
    }
}

static void
take_note(LiveNetwork *net, LiveConnection *conn, const LiveFrame *frame)
{
    unsigned known = live_folders_known(net->folders);
    LiveFolderVerdict verdict = judge(net->folders, conn, frame);

    if (live_folders_known(net->folders) != known) {
        for (NodeId id = 1; id <= net->config->node_count; id++) {
            send_peers(&net->peers[id]);
        }
    }
    if (conn->origin.cluster != 0) {
        net->member = conn->peer;
        live_founding_judge(net, 0);
    }
    if (enforce(conn, verdict) && conn->admitted) {
        net->peers[conn->peer].greeted = true;
        if (knows_cluster(conn)) {
            hear(conn);
        }
    }
    if (net->known != NULL) {
        net->known->nodes[conn->peer].upgraded = net->peers[conn->peer].greeted;
    }
}

/* Returns true if a peer may be of the first release, which sends no notes. */
static bool
allows_old_peers(const LiveNetwork *net)
{
    return cluster_of(net) == 0 && !live_program_is_new(net->config) &&
           (net->folders == NULL ||
            !live_folders_restored(live_folders_origin(net->folders)));
}

bool
live_notes_take(LiveConnection *conn, const LiveFrame *frame)
{
    LiveNetwork *net = conn->owner;

    if (frame->channel < LIVE_CHANNEL_ADDRESSES ||
        frame->channel > LIVE_CHANNEL_FOLDERS) {
        if (conn->admitted || allows_old_peers(net)) {
            return !hear(conn);
        }
        refuse(conn, "its program is too old for this cluster; see UPGRADE in "
                     "seedbed-node(1)");
    } else if (net->has_lost) {
        live_connection_kill(conn);
    } else if (net->folders != NULL) {
        take_note(net, conn, frame);
    }
    return true;
}

uint32_t
live_notes_mark(const LiveNetwork *net)
{
    uint64_t cluster = cluster_of(net);

    return cluster == 0 ? 0 : (uint32_t)(cluster % UINT32_MAX) + 1;
}

/* Returns a connection on which the notes of @peer were good, or NULL. */
static LiveConnection *
find_admitted(const LiveNetwork *net, NodeId peer)
{
    for (guint i = 0; i < net->conns.all->len; i++) {
        LiveConnection *conn = net->conns.all->pdata[i];

        if (conn->admitted && conn->peer == peer) {
            return conn;
        }
    }
    return NULL;
}

bool
live_notes_allow_stream(const LiveNetwork *net, const LiveHello *hello)
{
    uint32_t mark = live_notes_mark(net);
    LiveConnection *admitted = find_admitted(net, hello->from);

    if (mark != 0 && hello->mark != 0 && mark != hello->mark) {
        return false;
    }
    if (admitted == NULL) {
        return allows_old_peers(net) && hello->mark == 0 &&
               !net->peers[hello->from].other_program &&
               hello->from <= net->config->node_count;
    }
    return hear(admitted) &&
           (hello->mark == 0 || hello->node_count <= net->config->node_count);
}

void
live_network_check_again(LiveNetwork *net)
{
    for (NodeId id = 1; id <= net->capacity; id++) {
        LiveConnection *conn;

        while ((conn = find_admitted(net, id)) != NULL) {
            live_connection_kill(conn);
        }
    }
}
