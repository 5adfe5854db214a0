/* SPDX-License-Identifier: Apache-2.0 */
/* The kernels know which process waits for which connection. The records tell
 * what was last sent on it. */
#include "sim/linux/run/hang.h"

#include <string.h>

#include "nodes/ports.h"
#include "sim/engine/tcp.h"
#include "sim/linux/containers/world_visit.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/scenario/scenario_command.h"
#include "sim/trace/first_words.h"

#define LINES_MAX   3u /* of each kind, for one host */
#define OLD_REQUEST (5 * SIM_S)

typedef struct Connection {
    SimTime opened_at, used_at;
    bool accepted;
    bool lossy;      /* the network has lost a packet since the last answer */
    bool has_end[2]; /* at the end of the run: the opener's, the acceptor's */
    uint8_t request_size; /* 0: the opener has sent nothing since an answer */
    uint8_t request[100];
} Connection;

/* A MAILBOX_PROBE_SOCKET, or a MAILBOX_PROBE_WAIT if `link` is 0. */
typedef struct Wait {
    LinkId link;
    MailboxSocket how;
    char text[300];
} Wait;

typedef struct Host {
    GHashTable *opened; /* from LinkId to Connection */
    LinkId last_opened;
    GArray *waits;     /* Wait */
    const char *state; /* why its programs do not run, or NULL */
    bool answered, explained;
} Host;

struct Hang {
    const Explanation *explanation;
    ExplanationText *result;
    Host hosts[]; /* by id */
};

static void explain_host(Hang *self, NodeId id, bool stuck);

static bool
is_accepted(LinkId link)
{
    return (link & LINK_ACCEPTED) != 0;
}

/* Returns the connection that host @id knows as @link, or NULL. */
static Connection *
find(const Hang *self, NodeId id, LinkId link)
{
    if (link_peer(link) > self->explanation->host_count) {
        return NULL;
    }
    return g_hash_table_lookup(
        self->hosts[is_accepted(link) ? link_peer(link) : id].opened,
        GSIZE_TO_POINTER(is_accepted(link) ? link_far_end(link, id) : link));
}

static void
on_send(Hang *self, const Fact *fact, SimTime at)
{
    Connection *connection = find(self, fact->node, fact->link);
    bool lost = fact->fate.drop != FATE_NOT_DROPPED;

    if (fact->value == CHUNK_SYN) {
        connection = g_new0(Connection, 1);
        connection->opened_at = connection->used_at = at;
        self->hosts[fact->node].last_opened = fact->link;
        g_hash_table_insert(self->hosts[fact->node].opened,
                            GSIZE_TO_POINTER(fact->link), connection);
    } else if (connection == NULL) {
        return;
    } else if (is_accepted(fact->link)) {
        if (!lost && fact->value <= CHUNK_DATA) {
            *connection =
                (Connection){connection->opened_at, at, .accepted = true};
        }
    } else if (connection->request_size == 0 && fact->bytes.size > 0) {
        connection->used_at = at;
        connection->request_size =
            (uint8_t)MIN(fact->bytes.size, sizeof connection->request);
        memcpy(connection->request, fact->bytes.data, connection->request_size);
    }
    connection->lossy |= lost;
}

void
hang_observe(Hang *self, const Record *record)
{
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_SEND && fact->value != 0 &&
            ports_is_tcp(fact->link)) {
            on_send(self, fact, event_at(record->event));
        } else if (fact->kind == FACT_CRASH || fact->kind == FACT_HALT) {
            self->hosts[fact->node].state = "is down";
        } else if (fact->kind == FACT_PAUSE) {
            self->hosts[fact->node].state = "is paused";
        } else if (fact->kind == FACT_RESTART || fact->kind == FACT_RESUME) {
            self->hosts[fact->node].state = NULL;
        }
    }
}

static void
read_answer(Hang *self, NodeId id, const Record *record)
{
    /* A kernel leaves out what does not fit into half of its effects. */
    self->hosts[id].answered =
        record != NULL && record->fx->count < MAILBOX_EFFECTS_MAX / 2;
    for (unsigned i = 0; record != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        uint64_t probe = effect->kind == EFFECT_PROBE ? effect->probe.id : 0;
        Connection *connection =
            probe == MAILBOX_PROBE_SOCKET
                ? find(self, id, mailbox_fields(effect)->socket.link)
                : NULL;
        Wait wait = {0};

        if (connection != NULL) {
            wait.link = mailbox_fields(effect)->socket.link;
            wait.how = (MailboxSocket)mailbox_fields(effect)->socket.how;
            connection->has_end[is_accepted(wait.link)] = true;
        }
        if (probe == MAILBOX_PROBE_WAIT || wait.how != MAILBOX_SOCKET_EXISTS) {
            commands_companion_copy(wait.text, sizeof wait.text,
                                    record_payload(effect));
            g_array_append_val(self->hosts[id].waits, wait);
        }
    }
}

/* Returns the power loss that took the end of @connection at @peer, or NULL. */
static const ExplanationFault *
find_loss(const Hang *self, NodeId peer, const Connection *connection)
{
    for (unsigned i = 0; i < self->explanation->faults->len; i++) {
        const ExplanationFault *fault = self->explanation->faults->pdata[i];

        if (fault->kind == FAULT_CRASH && fault->hosts[peer] != 0 &&
            fault->start >= connection->opened_at) {
            return fault;
        }
    }
    return NULL;
}

/* Returns a fault that kept @peer from answering @id: one that still does, or
 * else the first since @connection was used. Returns NULL if there is none. */
static const ExplanationFault *
find_obstacle(const Hang *self, NodeId id, NodeId peer,
              const Connection *connection)
{
    const ExplanationFault *first = NULL;

    for (unsigned i = 0; i < self->explanation->faults->len; i++) {
        const ExplanationFault *fault = self->explanation->faults->pdata[i];
        bool either = fault->hosts[id] != 0 || fault->hosts[peer] != 0;
        bool between = fault_kind_is(fault->kind, FAULT_LINKS)
                           ? either && connection->lossy
                       : fault_kind_is(fault->kind, FAULT_PEERS | FAULT_HINDERS)
                           ? either
                           : fault_kind_is(fault->kind, FAULT_AWAY) &&
                                 fault->hosts[peer] != 0;

        if (between && fault->end == SIM_NEVER) {
            return fault;
        }
        first = first == NULL && between && fault->end >= connection->used_at
                    ? fault
                    : first;
    }
    return first;
}

static bool
is_half_open(const Hang *self, NodeId id, const Wait *wait)
{
    const Connection *connection = find(self, id, wait->link);
    NodeId peer = link_peer(wait->link);

    return connection != NULL && wait->how != MAILBOX_SOCKET_CONNECTS &&
           (find_loss(self, peer, connection) != NULL ||
            (self->hosts[peer].answered &&
             !connection->has_end[!is_accepted(wait->link)] &&
             find_obstacle(self, id, peer, connection) != NULL));
}

static void
explain_connection(Hang *self, NodeId id, const Wait *wait)
{
    const Connection *connection = find(self, id, wait->link);
    NodeId peer = link_peer(wait->link);
    const char *name = explanation_host(self->explanation, peer);
    bool half_open = is_half_open(self, id, wait);
    const ExplanationFault *fault =
        half_open ? find_loss(self, peer, connection) : NULL;
    g_autoptr(GString) text = g_string_new(NULL);
    g_autoptr(GString) request = g_string_new(NULL);

    g_assert(connection != NULL);
    fault = fault ?: find_obstacle(self, id, peer, connection);
    if (is_accepted(wait->link)) {
        g_string_printf(text, "waits for %s, which has connected to port %u",
                        name, ports_target(wait->link));
    } else {
        g_string_printf(text, "%s %s:%u",
                        wait->how == MAILBOX_SOCKET_CONNECTS
                            ? "gets no answer when it connects to"
                        : connection->request_size > 0
                            ? "waits for an answer from"
                            : "waits for data from",
                        name, ports_target(wait->link));
        if (connection->request_size > 0 &&
            first_words(request,
                        slice_of(connection->request, connection->request_size),
                        false)) {
            g_string_append_printf(text, " to `%.60s`", request->str);
        }
    }
    if (wait->how != MAILBOX_SOCKET_CONNECTS) {
        g_string_append_printf(text, ", since %.3f s",
                               (double)connection->used_at / 1e9);
    }
    if (fault != NULL && half_open) {
        g_string_append_printf(
            text, "; only this end still has the connection, after %s",
            fault->text);
    } else if (fault != NULL) {
        g_string_append_printf(text, "; %s %s", fault->text,
                               fault->end == SIM_NEVER ? "is still in force"
                                                       : "came in between");
    }
    explanation_add(self->result, fault, "%s: %s %s",
                    explanation_host(self->explanation, id), wait->text,
                    text->str);
    if (!half_open) {
        explain_host(self, peer, false);
    }
}

/* The kinds of waits, from the one that tells most. */
typedef enum Rank {
    RANK_LOST_REQUEST,
    RANK_HALF_OPEN,
    RANK_REQUEST,
    RANK_LOST_CLIENT, /* its session may still hold locks */
    RANK_PROCESS,
    RANK_BLOCKED, /* perhaps only a server that waits for its next request */
    RANK_IDLE,
} Rank;

static Rank
rank_of(const Hang *self, NodeId id, const Wait *wait)
{
    const Connection *connection = find(self, id, wait->link);

    if (connection == NULL) {
        return RANK_PROCESS;
    }
    if (is_half_open(self, id, wait)) {
        return is_accepted(wait->link)        ? RANK_LOST_CLIENT
               : connection->request_size > 0 ? RANK_LOST_REQUEST
                                              : RANK_HALF_OPEN;
    }
    if (!is_accepted(wait->link) && (connection->request_size > 0 ||
                                     wait->how == MAILBOX_SOCKET_CONNECTS)) {
        return RANK_REQUEST;
    }
    return wait->how == MAILBOX_SOCKET_BLOCKS ? RANK_BLOCKED : RANK_IDLE;
}

/* Returns the number of waits that it has explained. */
static unsigned
explain_rank(Hang *self, NodeId id, Rank rank)
{
    const GArray *waits = self->hosts[id].waits;
    unsigned count = 0;
    LinkId last = 0;

    for (unsigned i = 0; i < waits->len && count < LINES_MAX; i++) {
        const Wait *wait = &g_array_index(waits, Wait, i);
        /* One line stands for a pool of connections. */
        LinkId target =
            ports_stream(link_peer(wait->link), ports_target(wait->link), 0);

        if (rank_of(self, id, wait) != rank || target == last) {
            continue;
        }
        if (rank == RANK_PROCESS) {
            explanation_add(self->result, NULL, "%s: %s",
                            explanation_host(self->explanation, id),
                            wait->text);
        } else {
            explain_connection(self, id, wait);
            last = target;
        }
        count++;
    }
    return count;
}

static void
explain_host(Hang *self, NodeId id, bool stuck)
{
    Host *host = &self->hosts[id];
    const char *name = explanation_host(self->explanation, id);
    const ExplanationFault *fault =
        explanation_last_fault(self->explanation, id, FAULT_NONE);
    const Connection *last = find(self, id, host->last_opened);
    unsigned count = 0;

    if (host->explained) {
        return;
    }
    host->explained = true;
    if (host->state != NULL) {
        explanation_add(self->result, NULL, "%s %s", name, host->state);
    }
    for (Rank rank = 0; host->state == NULL && rank <= (count > 0 ? RANK_REQUEST
                                                        : stuck   ? RANK_IDLE
                                                                : RANK_BLOCKED);
         rank++) {
        unsigned lines = explain_rank(self, id, rank);

        count += rank == RANK_LOST_REQUEST || rank == RANK_REQUEST ? lines : 0;
    }
    /* A program that tries again and again sleeps most of the time. */
    if (count == 0 && host->state == NULL && last != NULL && !last->accepted) {
        NodeId peer = link_peer(host->last_opened);

        explanation_add(
            self->result, NULL,
            "%s: its last attempt to connect, to %s:%u at %.3f s, failed", name,
            explanation_host(self->explanation, peer),
            ports_target(host->last_opened), (double)last->opened_at / 1e9);
        explain_host(self, peer, false);
    }
    if (fault != NULL && self->result->fault == 0) {
        explanation_add(self->result, fault, "%s was last hit by %s", name,
                        fault->text);
    }
}

/* Returns true if @wait is an old request to a server that still serves a
 * client which is gone. */
static bool
is_behind_lost_client(const Hang *self, NodeId id, const Wait *wait)
{
    NodeId peer = link_peer(wait->link);
    const GArray *waits = self->hosts[peer].waits;
    bool old =
        rank_of(self, id, wait) == RANK_REQUEST &&
        find(self, id, wait->link)->used_at + OLD_REQUEST < self->result->at;

    for (unsigned i = 0; old && i < waits->len; i++) {
        if (rank_of(self, peer, &g_array_index(waits, Wait, i)) ==
            RANK_LOST_CLIENT) {
            return true;
        }
    }
    return false;
}

void
hang_explain(Hang *self, World *world, NodeId stuck, ExplanationText *result)
{
    g_assert(self->result == NULL && stuck <= self->explanation->host_count);
    self->result = result;
    for (NodeId id = 1; id <= self->explanation->host_count; id++) {
        if (scenario_command_of(self->explanation->scenario, id) != NULL) {
            read_answer(self, id, world_visit_ask(world, id, result->at));
        }
    }
    if (stuck != 0) {
        explain_host(self, stuck, true);
    }
    for (NodeId id = 1; id <= self->explanation->host_count; id++) {
        const GArray *waits = self->hosts[id].waits;

        for (unsigned i = 0; i < waits->len; i++) {
            if (is_behind_lost_client(self, id,
                                      &g_array_index(waits, Wait, i))) {
                explain_host(self, id, false);
            }
        }
        if (explain_rank(self, id, RANK_LOST_REQUEST) == 0 && stuck != 0) {
            explain_rank(self, id, RANK_HALF_OPEN);
        }
    }
}

Hang *
hang_new(const Explanation *explanation)
{
    Hang *self =
        g_malloc0(sizeof *self + (explanation->host_count + 1) * sizeof(Host));

    self->explanation = explanation;
    for (NodeId id = 0; id <= explanation->host_count; id++) {
        self->hosts[id].opened =
            g_hash_table_new_full(NULL, NULL, NULL, g_free);
        self->hosts[id].waits = g_array_new(FALSE, FALSE, sizeof(Wait));
    }
    return self;
}

void
hang_free(Hang *self)
{
    for (NodeId id = 0; id <= self->explanation->host_count; id++) {
        g_hash_table_unref(self->hosts[id].opened);
        g_array_unref(self->hosts[id].waits);
    }
    g_free(self);
}
