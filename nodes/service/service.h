/* SPDX-License-Identifier: Apache-2.0 */
/* A replicated service: a state that every node of a cluster keeps in the same
 * way, because Raft applies the same commands in the same order on each.
 * Clients open streams, send requests, and get one answer to each.
 *
 * A service is a table of functions: it reads requests, carries them out, and
 * writes and reads pictures of its state. This layer does the rest: streams,
 * commands that wait for Raft, and the answers "not leader", "busy" and
 * "unknown". Reads are linearizable, whether they go through the log or not
 * (the setting "reads"). ServiceRequest.peeks is the exception.
 *
 * The functions must be deterministic: the same commands give the same state,
 * answers and pictures on all nodes. So a service has no clock but the time of
 * its commands. To act when time has passed, it has a step that only the leader
 * runs (service_lead.h). nodes/examples/service has two small services; it is
 * installed in share/doc/seedbed/examples/service.
 *
 * SESSIONS let a client repeat a request until it has an answer. The request is
 * still applied only once. The fields are those of ServiceRequest.
 *
 * - A request with `once` and `session` 0 opens a session. Its id is the
 *   `index` of the answer, and is valid only for this service.
 * - Each new request has a higher `serial` than the last. The session keeps the
 *   answer, and a repeated request gets it again.
 * - The session drops the answers up to `acknowledged`. If the others take more
 *   than 64 KiB, it drops those with the lowest serial numbers.
 * - A session ends if it is unused for the setting "session_timeout", in the
 *   time of commands. If there are more than "sessions_max", the one that was
 *   unused for the longest ends.
 * - A request gets SERVICE_EXPIRED if its session has ended, or has dropped the
 *   answers up to its serial number. If a live node has rules (permit.h), the
 *   same holds for a session that another identity has opened.
 *
 * EVENTS are published by apply(), at most one for each command. The id of an
 * event is the index of that command in the log.
 *
 * - A subscriber sends requests with `subscribes`. Their `session` is its name,
 *   a number that no other subscriber uses; it need not open a session.
 * - `after` is the id of the last event that it has processed, or 0. This
 *   acknowledges that event and all before it.
 * - The answer has the next event as `value` and its id as `index`. If there is
 *   none yet, the answer is `absent`: ask again later.
 * - A subscriber that stores the id together with its own effect processes each
 *   event exactly once, however often it asks.
 * - An event is kept until every subscriber has acknowledged it; without
 *   subscribers, it is dropped at once. A new subscriber begins with the oldest
 *   event that is still there.
 * - If `after` is UINT64_MAX, the subscription ends. Any other id beyond the
 *   end of the log gets SERVICE_INVALID and changes nothing.
 * - Subscriptions expire only with Service.steady; see below.
 *
 * THE TIME OF COMMANDS is the highest wall clock that a leader has had. So
 * after a clock has jumped ahead, it stands still.
 *
 * - If all services of the node have Service.rewind(), the leader sets it back
 *   when it is more than 5 s ahead of the clocks of all members. The highest of
 *   these clocks is the new time.
 * - If a service has lead() or steady time, the leader and a majority suffice.
 *   And a leader that is over 5 s from the voters' median uses their clocks.
 * - A member that has not answered for 10 s is not asked.
 * - Sessions keep the lifetime that they have left.
 *
 * STEADY TIME is for time-outs. A service gets it with Service.steady.
 *
 * - It ignores wall clocks and never goes back. Between two commands, it grows
 *   by no more than the true time between their proposals, unless a clock is
 *   faster than the setting "drift_margin" allows.
 * - It stands still while there is no leader or the leader is paused, because
 *   no client is heard then. Of each such outage, at most the shortest
 *   "election_timeout" counts. Late messages of a leader count as its work.
 * - A new leader goes on where the last one stopped. If it was restarted or cut
 *   off, the time since the last command may be lost.
 *
 * The sessions of such a service end by steady time. Its subscriptions have
 * other rules:
 *
 * - A subscription begins with `after` 0, and gets only later events.
 * - It ends if it is unused for the setting "subscriber_timeout". Without a
 *   subscription, any other `after` gets SERVICE_EXPIRED.
 * - With `after` 0 or SERVICE_RESUME, it goes on after the last event that it
 *   has acknowledged. The id of an earlier event gets SERVICE_MISMATCH.
 *
 * PROVISIONAL: a later release may change the headers of nodes/service, frame.h
 * and hash.h, and your source may have to follow. Build with `pkg-config
 * seedbed-service`. The result has its own copy of Raft and of this layer, so
 * it keeps running with later hosts. */
#ifndef SEEDBED_SERVICE_H
#define SEEDBED_SERVICE_H

#include "nodes/effects.h"
#include "nodes/node_inspect.h"
#include "nodes/permit.h"
#include "nodes/service/service_wire.h"

/* Names a service in the log. */
typedef enum ServiceNumber {
    SERVICE_KV = 0, /* The entries of the key-value store are just requests,
                     * unless they use a session. So most of its commands have
                     * no time. */
    SERVICE_COUNTER = 1,
    SERVICE_CLUSTER = 2,
    SERVICE_SCHEDULER = 3,
    SERVICE_BROKER =
        4, /* it only labels the folders and peers of nodes/broker */
    SERVICE_DECLARED = 5, /* all services of nodes/declared */
    SERVICE_OWN = 32,     /* from here on, numbers are free for your own */
    SERVICE_NUMBER_MAX = 63,
    SERVICE_CLOCK = 64, /* no service: the entry sets the time back */
} ServiceNumber;

/* A client may put an address of two bytes before a request: this one, and a
 * ServiceNumber. The layer removes it. A request without an address goes to the
 * service that has the channel of its stream, or else to the first one. So
 * clients of live nodes need it for all services but one.
 *
 * The requests of a service must not begin with this byte, nor with 0x7a, which
 * asks about Raft's members. Protobuf messages without a field 15 never do. */
#define SERVICE_ADDRESS 0u

/* For ServiceRequest.after. No event has this id. */
#define SERVICE_RESUME 1u

typedef struct ServiceLead ServiceLead;

/* What the layer has to know about a request. */
typedef struct ServiceRequest {
    uint64_t id; /* chosen by the client; the answer has the same */
    bool reads;  /* it changes nothing, and its answer does not depend on the
                  * time of the command */
    bool blind;  /* its answer says only that it happened */
    /* The client, and the number of the request among all of this client; 0 if
     * the service does not use them. */
    uint64_t session, serial;
    /* It belongs to a session: apply it once, however often it comes. If
     * @session is 0, it opens one, whose id is the `index` of the answer. The
     * client needs no answers up to the serial number @acknowledged. */
    bool once;
    uint64_t acknowledged;
    /* It asks for the event after the one with the id @after. The layer answers
     * it: see EVENTS above. */
    bool subscribes;
    uint64_t after;
    /* With `reads`: a leader answers at once, without a message or an entry of
     * the log. If it has been replaced, the answer may be outdated. This is for
     * clients that poll. */
    bool peeks;
    /* What a client of a live node must be allowed; the layer sets the link. If
     * `needs` is 0, reads and subscribers need PERMIT_READ, and other requests
     * PERMIT_WRITE. A refusal is SERVICE_INVALID with permit_refusal().
     * To open a session, this field counts only with the scope PERMIT_ANY. */
    PermitRequest permit;
    /* In a request that a peer has forwarded: permit_owner() of its client. */
    uint64_t owner;
    /* Members with a lower revision of the program would apply it wrongly. A
     * live leader refuses it while Service.outdated() names such a member. */
    unsigned revision;
    /* If the client lacks PERMIT_RUN, the layer appends these bytes to the
     * request. They tell apply() to leave secrets out of the answer. */
    Slice redaction;
    /* For the audit log: returns the number of the thing that the request has
     * created, from the @value of its answer. May be NULL. */
    uint64_t (*created)(Slice value);
    /* It comes from within the cluster, and carries on work that was accepted
     * earlier. An overloaded leader then keeps the queue of clients short. */
    bool urgent;
} ServiceRequest;

/* A request that is committed. */
typedef struct ServiceCommand {
    Slice request; /* as the client sent it */
    uint64_t session, serial;
    /* The leader's wall clock when it got the request, or the time of the last
     * command if that is later. It goes back only after Service.rewind(). */
    SimTime time;
    bool subscribes; /* never true in Service.apply() */
    uint64_t after;
    bool once;
    uint64_t acknowledged;
    /* If it opens a session: how long that may be unused, and how many there
     * may be. A subscription may have a lifetime, too. */
    uint64_t lifetime, sessions_max;
    SimTime steady; /* STEADY TIME when the leader got the request, or 0 */
} ServiceCommand;

typedef struct Service {
    const char *name; /* for messages */
    ServiceNumber number;
    Channel channel;    /* for its simulated clients; those of live nodes use
                         * CHANNEL_CLIENT */
    size_t request_max; /* bytes, with the address. A longer request is refused;
                         * if it is too long for all services and has more than
                         * 64 bytes, the client is disconnected. */
    /* Returns the state before the first command. free() frees it. */
    void *(*make)(void);
    void (*free)(void *state);

    /* Reads a request and fills in @request, which is zero. Returns false if
     * the request is malformed; it is then refused with SERVICE_INVALID. */
    bool (*decode)(Slice bytes, ServiceRequest *request);
    /* Carries out a command. Fills in the answer @reply, which is zero, so it
     * says OK. The layer sets its `id` and `index`, and releases its `value`
     * and its `event`, which all subscribers get; NULL if there is none.
     * The request may be malformed: then nothing may change, and the answer is
     * SERVICE_INVALID. */
    void (*apply)(void *state, const ServiceCommand *command,
                  ServiceReply *reply);
    /* Returns a hash of the state. */
    uint64_t (*digest)(void *state);

    /* Returns a picture of the state, which later commands do not change.
     * frozen_read() writes its next bytes to @out, at most @size, and returns
     * how many; they are fewer only at its end. The first @size is 500 or more.
     * frozen_free() frees the picture. */
    void *(*freeze)(void *state);
    size_t (*frozen_read)(void *frozen, uint8_t *out, size_t size);
    void (*frozen_free)(void *frozen);
    /* Replaces the state by that of a picture. Returns false if its bytes are
     * malformed. The node halts then, and also if digest() is not what it was
     * at freeze(). */
    bool (*restore)(void *state, Slice bytes);

    /* The step that only the leader runs, or NULL: see service_lead.h. Returns
     * the ServiceLead.time at which it wants to run next, or SIM_NEVER. */
    SimTime (*lead)(const void *state, ServiceLead *lead);
    /* It uses STEADY TIME, which has these effects. lead() returns a
     * ServiceLead.steady. Sessions and subscriptions have the rules under
     * STEADY TIME. Nodes state its commands and events as facts. Snapshots
     * depend on this field, so it cannot change later. */
    bool steady;
    /* Only lead() changes Raft's members; clients that try are refused. */
    bool owns_members;
    /* THE TIME OF COMMANDS is set back from @from to @to. Adjusts the times in
     * the state. If it is NULL, the time never goes back. */
    void (*rewind)(void *state, SimTime from, SimTime to);
    /* If make() or decode() is NULL, these take their place. They also get this
     * table, which may be the first member of a larger structure. */
    void *(*make_for)(const struct Service *service);
    bool (*decode_for)(const struct Service *service, Slice bytes,
                       ServiceRequest *request);
    /* Returns a member whose program is older than @revision, or 0. It is asked
     * about the requests of all services on the log. May be NULL. */
    NodeId (*outdated)(const void *state, unsigned revision);
    /* Called on each node after restore(), if the picture is from a backup and
     * begins a new cluster. Removes what the state says about the old nodes,
     * and adds @gap to counters whose numbers must not be given out twice, such
     * as fencing tokens. May be NULL. */
    void (*from_backup)(void *state, uint64_t gap);
    /* Shows the state, see nodes/node_inspect.h. May be NULL. */
    InspectFunction *inspect;
} Service;

/* Service.rewind() for a state that has no deadlines on the wall clock. */
void service_rewind_nothing(void *state, SimTime from, SimTime to);

/* Returns a node that runs @service on Raft, or NULL with one line in @error,
 * as NodeProgram.make() does. The settings are those of raft-kv in
 * seedbed-scenario(5). */
void *service_make(const Service *service, const NodeSetup *setup, char *error,
                   size_t error_size);
/* The same for @count services that share one log and its time. Each has its
 * own number, channel, sessions and events. All nodes of a cluster must have
 * the same list. To append a service to it, stop all nodes first. A node halts
 * if a committed command or a snapshot has a service that it lacks, or if a
 * snapshot has another order. Restart it with the right list. */
void *service_make_all(const Service *const *services, unsigned count,
                       const NodeSetup *setup, char *error, size_t error_size);
/* For NodeProgram.step and NodeProgram.free. */
void service_step(void *node, const Input *input, Effects *fx);
void service_free(void *node);

#endif
