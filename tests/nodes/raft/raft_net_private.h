/* SPDX-License-Identifier: Apache-2.0 */
/* What the parts of raft_net.h share. */
#ifndef SEEDBED_RAFT_NET_PRIVATE_H
#define SEEDBED_RAFT_NET_PRIVATE_H

#include "nodes/frame.h"
#include "nodes/probes.h"
#include "tests/nodes/raft/raft_net.h"

typedef struct File {
    char name[FILE_NAME_MAX + 1];
    GByteArray *now, *durable; /* durable: NULL if it was never synced */
} File;

/* An effect that waits for a token, and its bytes. */
typedef struct Waiting {
    Token after;
    LinkId link;
    Channel channel;
    Bytes *bytes;
} Waiting;

typedef struct Syncing {
    Token token;
    GPtrArray *files; /* File: names and contents when the SYNC was issued */
} Syncing;

typedef struct Node {
    void *node;
    char *halted;
    bool down, hold_syncs, hung_up;
    uint64_t incarnation;
    GPtrArray *files;   /* File, in the order made */
    GArray *waiting;    /* Waiting */
    GArray *syncing;    /* Syncing */
    GArray *held;       /* Token */
    GArray *streams;    /* LinkId: open at this node */
    GHashTable *timers; /* id -> at */
    uint64_t role, term, commit, applied;
    unsigned probes[PROBE_COUNT];
    SimTime ahead; /* of its wall clock */
    Frame replies;
} Node;

typedef struct LogEntry {
    uint64_t term, hash;
} LogEntry;

typedef struct Event {
    SimTime at;
    uint64_t sequence;
    NodeId node;
    uint64_t incarnation;
    Input input;
    Bytes *bytes; /* of a message or READ: owned */
} Event;

struct RaftNet {
    const NodeProgram *program;
    unsigned count;
    char *config;
    Node nodes[RAFT_NET_NODES_MAX + 1];
    bool cut[RAFT_NET_NODES_MAX + 1][RAFT_NET_NODES_MAX + 1];
    GArray *heap;
    SimTime now, message_delay, sync_delay;
    uint64_t sequence, steps, next_id, draws;
    unsigned trouble;
    Effects fx;
    GHashTable *answers; /* id -> RaftNetAnswer, values copied */
    unsigned answer_count;
    GHashTable *leaders; /* term -> node */
    GArray *applied;     /* LogEntry by index: State Machine Safety */
    GArray *digests;     /* of the state, by index; 0: not stated */
    uint64_t awaited;    /* the id of a request */
    char *violation;
    void (*on_answer)(RaftNet *, const RaftNetAnswer *, void *);
    void *on_answer_data;
};

/* raft_net_queue.c */
Event raft_net_pop(RaftNet *net);
void raft_net_event_later(RaftNet *net, NodeId node, SimTime delay, Input input,
                          Bytes *bytes);

/* raft_net_links.c */
void raft_net_transmit(RaftNet *net, NodeId from, LinkId link, Channel channel,
                       Bytes *bytes);
void raft_net_send_effect(RaftNet *net, NodeId from, const Effect *effect);
void raft_net_open_effect(RaftNet *net, NodeId from, LinkId link);
void raft_net_close_effect(RaftNet *net, NodeId id, LinkId link);
void raft_net_break_streams(RaftNet *net, NodeId id);

/* raft_net_disk.c */
void raft_net_file_free(gpointer data);
void raft_net_end_sync(RaftNet *net, NodeId id, Token token);
void raft_net_disk_effect(RaftNet *net, NodeId id, const Effect *effect);
void raft_net_disk_crash(Node *node);
void raft_net_disk_restart(Node *node);

/* raft_net_checks.c */
void raft_net_violated(RaftNet *net, char *text);
void raft_net_check_probe(RaftNet *net, NodeId id, const Effect *effect);

/* raft_net_client.c */
void raft_net_receive_replies(RaftNet *net, NodeId from, Slice bytes);
void raft_net_answer_free(gpointer data);

#endif
