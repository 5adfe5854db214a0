/* SPDX-License-Identifier: Apache-2.0 */
/* A small world for tests of Raft and of any service on it. Its network loses
 * only what a test asks for, its disks keep everything that was synced, and
 * there is one virtual clock. It needs only the code in nodes. While it runs,
 * it checks Election Safety, Log Matching and State Machine Safety with the
 * nodes' probes, and that their states are equal. */
#ifndef SEEDBED_RAFT_NET_H
#define SEEDBED_RAFT_NET_H

#include <glib.h>
#include <stdbool.h>

#include "nodes/effects.h"
#include "nodes/service/service_wire.h"

#define RAFT_NET_NODES_MAX 9u
#define CLIENT_LINK_NUMBER 7u

typedef struct RaftNet RaftNet;

/* The answer that a client got. The value is valid until the next call. */
typedef struct RaftNetAnswer {
    ServiceReply reply;
    NodeId node;
} RaftNetAnswer;

/* Makes @count nodes of @program with the configuration @config, and starts
 * them at time 0. */
RaftNet *raft_net_new(const NodeProgram *program, unsigned count,
                      const char *config);
void raft_net_free(RaftNet *net);

/* Sets the delays; defaults 1 ms and 0.5 ms. Call it before anything runs. */
void raft_net_delays(RaftNet *net, SimTime message, SimTime sync);
/* Sets how far the wall clock of @node is ahead of the virtual one. */
void raft_net_clock(RaftNet *net, NodeId node, SimTime ahead);

/* Handles events until @duration is over, or until @until returns true. */
void raft_net_run(RaftNet *net, SimTime duration);
bool raft_net_run_until(RaftNet *net, SimTime duration,
                        bool (*until)(RaftNet *net));

/* Cuts @node off from all others, or restores its links. */
void raft_net_isolate(RaftNet *net, NodeId node, bool cut);
/* Loses one in @n datagrams (0: none), and duplicates and delays as many. */
void raft_net_trouble(RaftNet *net, unsigned n);
/* The node loses its memory and everything that was not synced. */
void raft_net_crash(RaftNet *net, NodeId node);
void raft_net_restart(RaftNet *net, NodeId node);
/* Gives @node an input from its host, such as INPUT_STOP. */
void raft_net_tell(RaftNet *net, NodeId node, Input input);
/* While this is true, SYNCs of @node don't end. */
void raft_net_hold_syncs(RaftNet *net, NodeId node, bool hold);

/* Returns the node that has stated to lead in the highest term, or 0. */
NodeId raft_net_leader(const RaftNet *net);
uint64_t raft_net_term(const RaftNet *net, NodeId node);
uint64_t raft_net_commit(const RaftNet *net, NodeId node);
uint64_t raft_net_applied(const RaftNet *net, NodeId node);
/* Returns how many probes with number @id the node has stated. */
unsigned raft_net_probes(const RaftNet *net, NodeId node, uint32_t id);
/* Returns the reason why the node halted, or NULL. */
const char *raft_net_halted(const RaftNet *net, NodeId node);
/* Returns the first violation, or NULL. Call it at the end of each test. */
const char *raft_net_violation(const RaftNet *net);

/* Returns the durable content of a file, or NULL if there is none. Change it
 * only while the node is down. */
GByteArray *raft_net_file(RaftNet *net, NodeId node, const char *name);
/* Removes the file for good. */
void raft_net_forget_file(RaftNet *net, NodeId node, const char *name);
unsigned raft_net_file_count(const RaftNet *net, NodeId node);
/* Returns the last name that begins with @prefix, or NULL. */
const char *raft_net_last_file(RaftNet *net, NodeId node, const char *prefix);

/* Returns an id that no request has yet. */
uint64_t raft_net_next_id(RaftNet *net);
/* Sends bytes as they are. They arrive on CHANNEL_CLIENT, as at a live node. */
void raft_net_ask_bytes(RaftNet *net, NodeId node, Slice bytes);
/* Gets the answer to request @id. Returns false if there is none yet. */
bool raft_net_answer(RaftNet *net, uint64_t id, RaftNetAnswer *answer);
/* The same, but runs for up to 5 s until there is one. */
bool raft_net_await(RaftNet *net, uint64_t id, RaftNetAnswer *answer);
/* Allows one more answer with @id, for a request that is repeated. */
void raft_net_forget_answer(RaftNet *net, uint64_t id);
unsigned raft_net_answers(const RaftNet *net);
/* Returns true if @node has closed its client stream. */
bool raft_net_hung_up(const RaftNet *net, NodeId node);
/* Sets a function that gets every answer, for closed loops. */
void raft_net_on_answer(RaftNet *net,
                        void (*call)(RaftNet *net, const RaftNetAnswer *answer,
                                     void *data),
                        void *data);

#endif
