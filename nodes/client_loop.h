/* SPDX-License-Identifier: Apache-2.0 */
/* What most client programs do in the same way. A ClientLoop begins operations
 * in a closed or an open loop, is connected to one node at a time, gives up
 * after a time-out, asks another node, and states all of it for the history of
 * the run (client.h).
 *
 * A client program is a node program that makes a loop, hands it every input,
 * and describes its protocol with two functions: one that chooses the next
 * operation and one that reads answers. nodes/examples/echo/echo_client.c is a
 * complete example.
 *
 * The loop reads the lines of NodeSetup.config that the simulator makes of the
 * scenario's clients[].rate, think, outstanding, timeout, start and stop. In
 * clients[].config it has three settings of its own:
 *
 *     retry    How long a call waits at first before another node is asked
 *              (default 250 ms). The time begins again with each answer to an
 *              earlier call. A request that cannot be repeated is not given up
 *              before clients[].timeout. A stream has at most half of that to
 *              open.
 *     retry_policy
 *              adaptive (default): the wait follows the measured round trip,
 *              and grows while nodes are silent or busy, up to
 *              clients[].timeout. fixed: the wait is always `retry`. none: as
 *              adaptive, but a request that may have reached a node is never
 *              repeated. With each policy, a refused request is sent again.
 *     insists  If on, the loop asks another node after each time-out. After an
 *              operation without an answer, a closed loop does not think. */
#ifndef SEEDBED_CLIENT_LOOP_H
#define SEEDBED_CLIENT_LOOP_H

#include "nodes/client.h"
#include "nodes/config.h"
#include "nodes/effects.h"

#ifdef __cplusplus
extern "C" {
#endif

/* The timer of the loop. Give your own timers other numbers. */
#define CLIENT_LOOP_TIMER ((TimerId)0)
/* The default of the setting `retry`. */
#define CLIENT_LOOP_RETRY (250 * SIM_MS)

typedef struct ClientLoop ClientLoop;

/* An operation. */
typedef struct ClientCall {
    uint64_t id;         /* set by the loop; no other call of this client has
                          * it */
    unsigned operation;  /* a ClientOperation, or a number of your own */
    Slice key, value;    /* for the history */
    Slice expected;      /* likewise, of a CAS */
    bool expects_absent; /* a CAS expects that the key is absent */
    Slice request;       /* what to send */
    bool repeat; /* It does no harm if the operation happens twice. So if a node
                  * does not answer, the request is sent to another one.
                  * Otherwise the operation ends as CLIENT_INFO. */
    bool exact;  /* The nodes recognise a repeated request, as with sessions,
                  * and answer it as the first one. So CLIENT_FAIL and
                  * CLIENT_MISMATCH are true after a repetition, too. Otherwise
                  * they become CLIENT_INFO then: a repeated CAS may fail
                  * because the first one succeeded. */
    bool json;   /* The values are JSON, see CLIENT_JSON in client.h. */
} ClientCall;

/* How a client program talks to nodes. @client is what client_loop_new()
 * got. */
typedef struct ClientProtocol {
    Channel channel;
    bool datagrams; /* requests and answers are datagrams; false: bytes of a
                     * stream */
    /* Chooses the next operation and fills in @call, which is zero but for its
     * id. The bytes have to be valid until next() returns; the loop copies
     * them. A request on a stream must not be empty. */
    void (*next)(void *client, ClientCall *call, Stream *dice);
    /* Reads what the node sent: a datagram, or the next bytes of the stream.
     * Calls client_loop_end() or client_loop_retry() for each answer. */
    void (*answer)(void *client, Slice bytes, Effects *fx);
    /* A new stream is open, and half an answer from the last one is void. May
     * be NULL. */
    void (*opened)(void *client);
} ClientProtocol;

/* Returns a new loop for the client @setup->self, which the caller frees with
 * client_loop_free(). Stores the program's own settings in the targets of
 * @keys, at most 48. If a setting is wrong, returns NULL and writes one line to
 * @error, as NodeProgram.make() does. @protocol and @client are borrowed. */
ClientLoop *client_loop_new(const NodeSetup *setup,
                            const ClientProtocol *protocol, void *client,
                            const ConfigKey *keys, unsigned key_count,
                            char *error, size_t error_size);
void client_loop_free(ClientLoop *loop);

/* Handles @input. Call it once in each step(). */
void client_loop_step(ClientLoop *loop, const Input *input, Effects *fx);

/* No further call begins before @at, a time like Input.now. With SIM_NEVER the
 * program has no more calls, until it gives another time. Calls that are under
 * way go on, and the scenario's start, stop, think and rate still hold. Call it
 * in make(), next() or answer(), or before client_loop_step(). */
void client_loop_due(ClientLoop *loop, SimTime at);

/* The next five are for answer(). They ignore a call that has ended, or whose
 * request is not at this node any more. */

/* Ends call @id. @value is what the client was told, or NULL if that is
 * nothing. */
void client_loop_end(ClientLoop *loop, uint64_t id, ClientOutcome outcome,
                     const Slice *value, Effects *fx);
/* As client_loop_end(), if the answer names the @index of a log at which the
 * call took effect, or up to which it has read; 0: unknown. The check of
 * linearizability tries that order first, but does not trust it. */
void client_loop_end_at(ClientLoop *loop, uint64_t id, ClientOutcome outcome,
                        const Slice *value, uint64_t index, Effects *fx);
/* The node refused call @id, which has certainly not happened. The loop sends
 * it to @node, or to any other one if that is 0, as soon as the node has
 * answered the rest. If @node is the same one, it is busy. The loop then keeps
 * only as many requests open as the node took, and more with each answer. If
 * none is open, it pauses, and longer each time. Calls with too little time
 * left go last. */
void client_loop_retry(ClientLoop *loop, uint64_t id, NodeId node);
/* The node does not know whether call @id has happened. If that is `exact`, the
 * loop sends it to another node; otherwise it ends as CLIENT_INFO. */
void client_loop_doubt(ClientLoop *loop, uint64_t id, Effects *fx);
/* The node refused call @id for good, but cannot tell whether an earlier node
 * has carried it out. If there was none, the call ends as CLIENT_FAIL,
 * otherwise as CLIENT_INFO. */
void client_loop_refuse(ClientLoop *loop, uint64_t id, Effects *fx);

/* Returns the lowest id of all calls that have not ended, or UINT64_MAX. Later
 * calls have higher ids. */
uint64_t client_loop_oldest(const ClientLoop *loop);

/* Returns the node that is asked now. */
NodeId client_loop_node(const ClientLoop *loop);
/* The node sent something invalid: asks another one. */
void client_loop_leave(ClientLoop *loop);

#ifdef __cplusplus
}
#endif

#endif
