/* SPDX-License-Identifier: Apache-2.0 */
/* Sends the notes of live_folders.h, and admits or refuses peers by theirs. The
 * tag of an incoming connection is the identity of the sender's cluster. */
#include <string.h>

#include "nodes/live/live_log.h"
#include "nodes/live/live_network_private.h"

/* While a peer with a wrong data folder tries again and again, the log says so
 * once in this time. */
#define REFUSAL_MS 600000u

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
    [LIVE_FOLDER_NOT_STORED] = "cannot store its new identity or start",
    [LIVE_FOLDER_FOREIGN] = "its data folder belongs to another cluster; see "
                            "LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_PEER_LATE] = "the cluster was founded without its data "
                              "folder; see LOST DATA in seedbed-node(1)",
    [LIVE_FOLDER_SELF_LATE] = "its cluster was founded without this node's "
                              "data folder; see LOST DATA in seedbed-node(1)",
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
live_notes_send(const LivePeer *peer)
{
    const LiveFolders *folders = peer->net->folders;
    uint64_t cluster = GUINT64_TO_BE(cluster_of(peer->net));
    uint8_t note[LIVE_FOLDER_NOTE_SIZE], starts[LIVE_STARTS_NOTE_SIZE];

    if (folders == NULL) {
        return;
    }
    send_note(peer->conn, LIVE_CHANNEL_CLUSTER, (const uint8_t *)&cluster,
              sizeof cluster);
    live_folders_note(folders, peer->id, note);
    send_note(peer->conn, LIVE_CHANNEL_FOLDERS, note, sizeof note);
    live_folders_note_starts(folders, peer->id, starts);
    send_note(peer->conn, LIVE_CHANNEL_STARTS, starts, sizeof starts);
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
        live_log("refused a connection from node %u: %s", conn->peer, why);
        peer->refusal = why;
        peer->refusal_until = now + REFUSAL_MS;
    }
    live_connection_kill(conn);
}

static LiveFolderVerdict
judge(LiveFolders *folders, LiveConnection *conn, const LiveFrame *frame)
{
    LiveFolderVerdict verdict;
    Slice note = frame->bytes;

    switch (frame->channel) {
    case LIVE_CHANNEL_CLUSTER:
        if (note.size != sizeof conn->tag) {
            return LIVE_FOLDER_BAD_NOTE;
        }
        memcpy(&conn->tag, note.data, note.size);
        conn->tag = GUINT64_FROM_BE(conn->tag);
        return LIVE_FOLDER_GOOD;
    case LIVE_CHANNEL_FOLDERS:
        verdict =
            live_folders_judge_cluster(folders, conn->peer, conn->tag, note);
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
    if (verdict != LIVE_FOLDER_GOOD) {
        refuse(conn, reasons[verdict]);
    }
    if (verdict == LIVE_FOLDER_SELF_LOST || verdict == LIVE_FOLDER_SELF_OLD) {
        net->has_lost = true;
        net->lost(net->user, conn->peer, verdict == LIVE_FOLDER_SELF_OLD);
    }
}

bool
live_notes_take(LiveConnection *conn, const LiveFrame *frame)
{
    LiveNetwork *net = conn->owner;

    if (frame->channel < LIVE_CHANNEL_PEERS ||
        frame->channel > LIVE_CHANNEL_FOLDERS) {
        if (conn->admitted || cluster_of(net) == 0) {
            return false;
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

    if (mark != 0 && hello->mark != 0 && mark != hello->mark) {
        return false;
    }
    return (mark == 0 && hello->mark == 0) ||
           find_admitted(net, hello->from) != NULL;
}

void
live_network_check_again(LiveNetwork *net)
{
    for (NodeId id = 1; id <= net->config->node_count; id++) {
        LiveConnection *conn;

        while ((conn = find_admitted(net, id)) != NULL) {
            live_connection_kill(conn);
        }
    }
}
