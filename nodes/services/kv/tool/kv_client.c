/* SPDX-License-Identifier: Apache-2.0 */
/* A key-value client has one connection, to the node that it believes to be the
 * leader. If it is not, the client connects to another one.
 *
 * If a connection ends, the client can't tell whether the node had read the
 * last bytes. So it sends a write only after the node has answered a greeting.
 * If a node refuses connections, the write has certainly not happened.
 *
 * With a session, a write can be repeated like a read, and the greeting is the
 * request that opens the session. */
#include "nodes/services/kv/tool/kv_client.h"

#include <errno.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "nodes/broker/broker_packet.h"
#include "nodes/frame.h"
#include "nodes/services/kv/tool/kv_route.h"
#include "nodes/packed.h"
#include "nodes/service/service_members.h"
#include "proto/kv.pb-c.h"

#define REPLY_MAX   (64u * 1024u * 1024u) /* an answer of 1 MiB, as JSON */
#define AGAIN_MS    20                    /* after all nodes have refused */
#define CONNECT_MS  1000
#define HEADER_SIZE 4u
/* A node that does not answer for this long may be cut off. A greeting or a
 * read then goes to another node, but a write waits until its time is over. */
#define MUTE_MS 1000

typedef enum Phase {
    PHASE_IDLE = 1,
    PHASE_RESTING,    /* pause until `until_ms`, then dial */
    PHASE_CONNECTING, /* until `until_ms`, then try the next */
    PHASE_SENDING,
    PHASE_RECEIVING,
} Phase;

struct KvClient {
    KvRoute *route;
    NodeId answered; /* the node of the last answer, or 0 */
    GArray *reached; /* NodeId */
    unsigned timeout_ms;
    int socket; /* -1: none */
    Phase phase;
    uint64_t id;
    KvQuestion question;
    bool read_only;
    bool in_session; /* the client uses sessions, also for this question */
    bool repeats;    /* the question does no harm if it is sent again */
    bool doubtful;   /* a node may have done it without an answer */
    bool sessions;
    uint64_t session; /* its id, or 0 */
    bool greeting;    /* the node has not answered on this connection yet */
    bool busy;        /* this was the last answer to this question */
    char busy_why[160];
    bool met_old;   /* a node was too old for this question */
    NodeId refuser; /* the last node that said it does not lead, or 0 */
    bool several_refused;
    char lone_why[160];
    int64_t deadline_ms;
    int64_t until_ms;
    unsigned refusals; /* in a row, for this question */
    GByteArray *hello; /* the greeting: a request without effect */
    GByteArray *out;
    size_t sent; /* bytes of the greeting or the question */
    GByteArray *in;
    GBytes *value;
    const char *why; /* why the outcome is unknown */
};

static const char closed[] = "the connection was closed before the answer";
static const char strange[] = "the node gave an answer to something else";
static const char deposed[] =
    "the node stopped leading before the request was done";
static const char silent[] = "no leader answered in time";
static const char too_old[] =
    "no leader answered in time, and some nodes are too old for this";
static const char busy[] =
    "the node was busy all the time; its config.pending_max_bytes may be too "
    "small for this request";

static void dial(KvClient *client);
static KvOutcome send_some(KvClient *client, KvAnswer *answer);
static KvOutcome receive_some(KvClient *client, KvAnswer *answer);
static KvOutcome take_reply(KvClient *client, const uint8_t *data, size_t size,
                            KvAnswer *answer);
static KvOutcome lost(KvClient *client, const char *why);
static void next_node(KvClient *client, unsigned hint);
static void disconnect(KvClient *client);

static int64_t
now_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

const char *
kv_outcome_text(KvOutcome outcome)
{
    static const char *const texts[] = {
        "waiting", "ok",          "absent",  "mismatch",
        "unknown", "unavailable", "invalid",
    };

    return texts[outcome];
}

void
kv_client_ask(KvClient *client, const KvQuestion *question, KvAnswer *answer)
{
    kv_client_begin(client, question);
    while (kv_client_continue(client, answer) == KV_WAITING) {
        struct pollfd entry = {.fd = -1};
        int wait_ms;

        entry.fd = kv_client_descriptor(client, &entry.events, &wait_ms);
        poll(&entry, 1, wait_ms);
    }
}

static void
pack(GByteArray *out, const Seedbed__Kv__Request *request)
{
    size_t size = seedbed__kv__request__get_packed_size(request);

    g_byte_array_set_size(out, (guint)(HEADER_SIZE + size));
    for (unsigned i = 0; i < HEADER_SIZE; i++) {
        out->data[i] = (uint8_t)(size >> (24 - 8 * i));
    }
    seedbed__kv__request__pack(request, out->data + HEADER_SIZE);
}

static void
pack_administer(GByteArray *out, ServiceAdminister ask, uint64_t id)
{
    ask.id = id;
    g_byte_array_set_size(out, SERVICE_MEMBERS_MAX);
    g_byte_array_set_size(out, (guint)service_members_encode(&ask, out->data));
}

static void
pack_other(GByteArray *out, const KvQuestion *question, uint64_t id)
{
    size_t size = question->value_size + packed_u64_size(id);

    g_byte_array_set_size(out, (guint)(HEADER_SIZE + size));
    frame_header(out->data, size);
    memcpy(out->data + HEADER_SIZE, question->value, question->value_size);
    packed_put_u64(out->data + HEADER_SIZE + question->value_size, 1, id);
}

/* Packs the question and the greeting. The nodes may run any service if the
 * question is about members, so its greeting asks for their list. Other
 * greetings open a session if that is needed, or else are a request without a
 * key, which every node answers at once with INVALID. */
static void
prepare(KvClient *client)
{
    static const Seedbed__Kv__Operation operations[] = {
        [KV_GET] = SEEDBED__KV__OPERATION__READ,
        [KV_PUT] = SEEDBED__KV__OPERATION__WRITE,
        [KV_CAS] = SEEDBED__KV__OPERATION__CAS,
        [KV_APPEND] = SEEDBED__KV__OPERATION__APPEND,
        [KV_DELETE] = SEEDBED__KV__OPERATION__DELETE,
    };
    const KvQuestion *question = &client->question;
    Seedbed__Kv__Request request = SEEDBED__KV__REQUEST__INIT;

    client->sent = 0;
    if (question->operation >= KV_ADMINISTER) {
        pack_administer(client->hello,
                        (ServiceAdminister){.verb = SERVICE_LIST}, client->id);
        if (question->operation == KV_ADMINISTER) {
            pack_administer(client->out, *question->administer, client->id);
        } else {
            pack_other(client->out, question, client->id);
        }
        return;
    }
    request.id = client->id;
    if (client->in_session) {
        request.operation = SEEDBED__KV__OPERATION__OPEN;
    }
    pack(client->hello, &request);
    request.operation = operations[question->operation];
    request.key.data = (uint8_t *)(uintptr_t)question->key;
    request.key.len = question->key_size;
    request.value.data = (uint8_t *)(uintptr_t)question->value;
    request.value.len = question->value_size;
    request.expected.data = (uint8_t *)(uintptr_t)question->expected;
    request.expected.len = question->expected_size;
    request.expect_absent = question->expect_absent;
    if (client->in_session) {
        request.session = client->session;
        request.serial = client->id;
        request.acknowledged = client->id - 1;
    }
    pack(client->out, &request);
}

/* Returns true if the connection of the last question is still open. If the
 * node has died since, a question would be lost, and its outcome would be
 * unknown. */
static bool
still_there(const KvClient *client)
{
    uint8_t byte;

    return recv(client->socket, &byte, 1, MSG_PEEK | MSG_DONTWAIT) < 0 &&
           (errno == EAGAIN || errno == EWOULDBLOCK);
}

void
kv_client_begin(KvClient *client, const KvQuestion *question)
{
    g_assert(client->phase == PHASE_IDLE);
    client->id++;
    client->read_only = question->operation == KV_GET ||
                        question->operation == KV_OTHER_READ ||
                        (question->operation == KV_ADMINISTER &&
                         question->administer->verb == SERVICE_LIST);
    client->question = *question;
    client->in_session = client->sessions && !client->read_only &&
                         question->operation < KV_ADMINISTER;
    client->repeats = client->read_only || client->in_session ||
                      question->operation == KV_OTHER_REPEATABLE;
    client->doubtful = false;
    client->why = NULL;
    client->deadline_ms = now_ms() + client->timeout_ms + question->wait_ms;
    if (client->refusals > 0) {
        kv_route_begin(client->route);
    }
    client->refusals = 0;
    client->met_old = false;
    client->refuser = 0;
    client->several_refused = false;
    client->busy = false;
    g_clear_pointer(&client->value, g_bytes_unref);
    prepare(client);
    if (client->socket >= 0 && still_there(client)) {
        client->greeting = client->in_session && client->session == 0;
        client->phase = PHASE_SENDING;
        client->until_ms = now_ms() + MUTE_MS;
    } else {
        dial(client);
    }
}

int
kv_client_descriptor(const KvClient *client, short *events, int *wait_ms)
{
    int64_t until = client->deadline_ms;

    if (client->phase == PHASE_RESTING || client->phase == PHASE_CONNECTING ||
        client->repeats || client->greeting) {
        until = MIN(until, client->until_ms);
    }
    /* Reads the clock once, because CLAMP() evaluates its argument several
     * times. */
    int64_t left = until - now_ms();

    *wait_ms = (int)CLAMP(left, 0, 60000);
    *events = client->phase == PHASE_RECEIVING ? POLLIN : POLLOUT;
    return client->phase == PHASE_RESTING ? -1 : client->socket;
}

/* A removed node cannot name the leader, even if the cluster has one. */
static const char *
explain_no_leader(KvClient *client)
{
    if (client->refuser == 0 || client->several_refused) {
        return silent;
    }
    g_snprintf(client->lone_why, sizeof client->lone_why,
               "%s: only node %u answered; if it is no longer a member, "
               "add a member to --connect",
               silent, client->refuser);
    return client->lone_why;
}

/* The time is over. A question that was not sent completely has certainly had
 * no effect. */
static KvOutcome
time_out(KvClient *client)
{
    bool asked = client->doubtful ||
                 (client->phase == PHASE_RECEIVING && !client->greeting);

    disconnect(client);
    kv_route_next(client->route, 0);
    if (asked && !client->read_only) {
        client->why = "no answer in time";
        return KV_UNKNOWN;
    }
    client->why = client->busy      ? client->busy_why
                  : client->met_old ? too_old
                                    : explain_no_leader(client);
    return KV_UNAVAILABLE;
}

KvOutcome
kv_client_abandon(KvClient *client)
{
    KvOutcome outcome = time_out(client);

    client->phase = PHASE_IDLE;
    return outcome;
}

/* Does the next action of the current phase. *@moved is true if there may be
 * more to do at once. */
static KvOutcome
move(KvClient *client, KvAnswer *answer, bool *moved)
{
    int64_t now = now_ms();
    struct pollfd entry = {.fd = client->socket, .events = POLLOUT};
    int error = 0;
    socklen_t size = sizeof error;

    *moved = false;
    switch (client->phase) {
    case PHASE_RESTING:
        if (now >= client->until_ms) {
            dial(client);
        }
        return KV_WAITING;
    case PHASE_CONNECTING:
        if (poll(&entry, 1, 0) == 1) {
            getsockopt(client->socket, SOL_SOCKET, SO_ERROR, &error, &size);
            if (error != 0) {
                next_node(client, 0);
                return KV_WAITING;
            }
            client->phase = PHASE_SENDING;
            client->until_ms = now + MUTE_MS;
            *moved = true;
        } else if (now >= client->until_ms) {
            next_node(client, 0);
        }
        return KV_WAITING;
    case PHASE_SENDING:
        *moved = true;
        return send_some(client, answer);
    case PHASE_RECEIVING:
        if ((client->repeats || client->greeting) && now >= client->until_ms) {
            client->doubtful |= !client->greeting;
            next_node(client, 0);
            return KV_WAITING;
        }
        *moved = true;
        return receive_some(client, answer);
    case PHASE_IDLE:
        break;
    }
    g_assert_not_reached();
}

KvOutcome
kv_client_continue(KvClient *client, KvAnswer *answer)
{
    KvOutcome outcome = KV_WAITING;
    bool moved = true;

    memset(answer, 0, sizeof *answer);
    while (outcome == KV_WAITING && moved) {
        if (now_ms() >= client->deadline_ms) {
            outcome = time_out(client);
            break;
        }

        Phase before = client->phase;

        outcome = move(client, answer, &moved);
        moved = moved && client->phase != before;
    }
    if (outcome != KV_WAITING) {
        client->phase = PHASE_IDLE;
        answer->outcome = outcome;
        answer->value = client->value;
        answer->node = client->answered != 0 ? client->answered
                                             : kv_route_node(client->route);
        answer->why = client->why;
    }
    return outcome;
}

/* ---- connections ---- */

static void
disconnect(KvClient *client)
{
    if (client->socket >= 0) {
        close(client->socket);
        client->socket = -1;
    }
    g_byte_array_set_size(client->in, 0);
    client->sent = 0;
    client->greeting = false;
}

static void
dial(KvClient *client)
{
    const LiveAddress *address = kv_route_dial(client->route);
    int one = 1;

    disconnect(client);
    client->greeting =
        client->in_session ? client->session == 0 : !client->read_only;
    client->phase = PHASE_CONNECTING;
    client->until_ms = now_ms() + CONNECT_MS;
    client->socket = socket(address->socket.ss_family,
                            SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
    if (client->socket < 0) {
        next_node(client, 0);
        return;
    }
    setsockopt(client->socket, IPPROTO_TCP, TCP_NODELAY, &one, sizeof one);
    if (connect(client->socket, (const struct sockaddr *)&address->socket,
                address->size) != 0 &&
        errno != EINPROGRESS) {
        next_node(client, 0);
    }
}

/* The question has had no effect at this node. Asks node @hint next (0:
 * unknown). After all nodes have refused, pauses for a moment, because an
 * election takes some time. */
static void
next_node(KvClient *client, unsigned hint)
{
    disconnect(client);
    client->refusals++;
    kv_route_next(client->route, hint);
    client->phase = PHASE_RESTING;
    client->until_ms = now_ms();
    if (client->refusals % (kv_route_count(client->route) + 1) == 0) {
        client->until_ms += AGAIN_MS;
    }
}

/* The connection broke. An incomplete question has no effect. */
static KvOutcome
lost(KvClient *client, const char *why)
{
    bool certain = client->greeting || client->sent < client->out->len;

    next_node(client, 0);
    client->why = why;
    client->doubtful |= !certain;
    return certain || client->repeats ? KV_WAITING : KV_UNKNOWN;
}

/* ---- questions and answers ---- */

/* Sends the greeting or the question next, on this connection. */
static void
say(KvClient *client, bool greeting)
{
    prepare(client);
    client->greeting = greeting;
    client->phase = PHASE_SENDING;
    client->until_ms = now_ms() + MUTE_MS;
}

static KvOutcome
send_some(KvClient *client, KvAnswer *answer)
{
    const GByteArray *out = client->greeting ? client->hello : client->out;

    (void)answer;
    while (client->sent < out->len) {
        ssize_t count = send(client->socket, out->data + client->sent,
                             out->len - client->sent, MSG_NOSIGNAL);

        if (count < 0 && errno == EINTR) {
            continue;
        }
        if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
            return KV_WAITING;
        }
        if (count < 0) {
            return lost(client, closed);
        }
        client->sent += (size_t)count;
    }
    client->phase = PHASE_RECEIVING;
    client->until_ms += client->greeting ? 0 : client->question.wait_ms;
    return KV_WAITING;
}

static size_t
reply_size(const GByteArray *in)
{
    return (size_t)in->data[0] << 24 | (size_t)in->data[1] << 16 |
           (size_t)in->data[2] << 8 | in->data[3];
}

static KvOutcome
receive_some(KvClient *client, KvAnswer *answer)
{
    for (;;) {
        uint8_t bytes[65536];
        ssize_t count = recv(client->socket, bytes, sizeof bytes, 0);

        if (count < 0 && errno == EINTR) {
            continue;
        }
        if (count < 0 && (errno == EAGAIN || errno == EWOULDBLOCK)) {
            return KV_WAITING;
        }
        if (count <= 0) {
            return lost(client, closed);
        }
        g_byte_array_append(client->in, bytes, (guint)count);
        if (client->in->len < HEADER_SIZE) {
            continue;
        }

        size_t size = reply_size(client->in);

        if (size > REPLY_MAX) {
            return lost(client, strange);
        }
        if (client->in->len >= HEADER_SIZE + size) {
            KvOutcome outcome = take_reply(
                client, client->in->data + HEADER_SIZE, size, answer);

            if (client->socket >= 0) {
                g_byte_array_set_size(client->in, 0);
            }
            return outcome;
        }
    }
}

/* @reason is the node's own line, or empty. */
static void
note_busy(KvClient *client, ProtobufCBinaryData reason)
{
    size_t size = MIN(reason.len, sizeof client->busy_why - 1);

    client->busy = true;
    for (size_t i = 0; i < size; i++) {
        client->busy_why[i] =
            (char)(g_ascii_isprint(reason.data[i]) ? reason.data[i] : '?');
    }
    client->busy_why[size] = '\0';
    if (size == 0) {
        g_strlcpy(client->busy_why, busy, sizeof client->busy_why);
    }
}

static KvOutcome
judge(KvClient *client, const Seedbed__Kv__Reply *reply, KvAnswer *answer)
{
    answer->index = reply->index;
    answer->absent = reply->absent;
    switch (reply->status) {
    case SEEDBED__KV__STATUS__OK:
        if (client->read_only && reply->absent) {
            return KV_ABSENT;
        }
        if (client->read_only ||
            client->question.operation == KV_OTHER_REPEATABLE) {
            client->value = g_bytes_new(reply->value.data, reply->value.len);
        }
        return KV_OK;
    case SEEDBED__KV__STATUS__MISMATCH:
        if (!reply->absent) {
            client->value = g_bytes_new(reply->value.data, reply->value.len);
        }
        return KV_MISMATCH;
    case SEEDBED__KV__STATUS__NOT_LEADER:
        client->busy = false;
        client->several_refused |=
            client->refuser != 0 && client->refuser != client->answered;
        client->refuser = client->answered;
        kv_route_learn(client->route, reply->leader,
                       slice_of(reply->value.data, reply->value.len));
        next_node(client, reply->leader);
        return KV_WAITING;
    case SEEDBED__KV__STATUS__BUSY:
        /* Asks the same node again a little later. */
        client->sent = 0;
        note_busy(client, reply->value);
        client->phase = PHASE_RESTING;
        client->until_ms = now_ms() + AGAIN_MS;
        return KV_WAITING;
    case SEEDBED__KV__STATUS__INVALID:
        client->why = client->greeting ? "the node knows no sessions" : NULL;
        return KV_INVALID;
    case SEEDBED__KV__STATUS__EXPIRED:
        if (client->question.operation > KV_ADMINISTER) {
            answer->absent = true;
            return KV_MISMATCH;
        }
        client->session = 0;
        client->why = "the session has ended";
        if (client->doubtful) {
            return KV_UNKNOWN;
        }
        say(client, true);
        return KV_WAITING;
    case SEEDBED__KV__STATUS__UNKNOWN:
    default:
        client->why = deposed;
        client->doubtful |= !client->greeting;
        if (client->repeats) {
            next_node(client, 0);
            return KV_WAITING;
        }
        return KV_UNKNOWN;
    }
}

const NodeId *
kv_client_reached(const KvClient *client)
{
    return &g_array_index(client->reached, NodeId, 0);
}

static void
note_reached(KvClient *client, NodeId node)
{
    const NodeId *at = kv_client_reached(client);

    while (*at != 0 && *at != node) {
        at++;
    }
    if (*at != node) {
        g_array_append_val(client->reached, node);
    }
}

/* A Reply has no fields with the numbers of `timeout` and `status`. */
static bool
is_from_broker(Slice bytes)
{
    BrokerPacket packet;

    return broker_packet_read(bytes, &packet) &&
           ((packet.kind == BROKER_WELCOME && packet.timeout != 0) ||
            (packet.kind == BROKER_BYE && packet.status != BROKER_OK));
}

static KvOutcome
take_reply(KvClient *client, const uint8_t *data, size_t size, KvAnswer *answer)
{
    Seedbed__Kv__Reply *reply;
    KvOutcome outcome;

    if (is_from_broker(slice_of(data, size))) {
        next_node(client, 0);
        client->why =
            client->question.operation == KV_ADMINISTER
                ? "the node is a single message broker, which has no members"
                : "the node is a message broker; use seedbed-pub and "
                  "seedbed-sub";
        return client->doubtful && !client->read_only ? KV_UNKNOWN
                                                      : KV_UNAVAILABLE;
    }
    reply = seedbed__kv__reply__unpack(NULL, size, data);
    if (reply == NULL) {
        return lost(client, strange);
    }
    note_reached(client, reply->node);
    kv_route_answered(client->route, reply->node);
    client->answered = kv_route_node(client->route);
    if (client->question.operation == KV_ADMINISTER && reply->id == 0 &&
        reply->status == SEEDBED__KV__STATUS__INVALID) {
        /* A node of the first release finds no id in such a question. */
        client->met_old = true;
        next_node(client, 0);
        outcome = KV_WAITING;
    } else if (client->question.operation > KV_ADMINISTER &&
               reply->status == SEEDBED__KV__STATUS__INVALID) {
        client->why =
            reply->id == 0 ? "the node does not have this service" : NULL;
        outcome = KV_INVALID;
    } else if (reply->id != client->id) {
        outcome = lost(client, strange);
    } else if (client->greeting && (!client->in_session ||
                                    reply->status == SEEDBED__KV__STATUS__OK)) {
        client->session = client->in_session ? reply->index : client->session;
        say(client, false);
        outcome = KV_WAITING;
    } else {
        outcome = judge(client, reply, answer);
    }
    seedbed__kv__reply__free_unpacked(reply, NULL);
    return outcome;
}

/* ---- creation ---- */

KvClient *
kv_client_new(const char *addresses, unsigned timeout_ms, GError **error)
{
    KvClient *client = g_new0(KvClient, 1);

    client->socket = -1;
    client->phase = PHASE_IDLE;
    client->timeout_ms = timeout_ms;
    client->reached = g_array_new(TRUE, FALSE, sizeof(NodeId));
    client->hello = g_byte_array_new();
    client->out = g_byte_array_new();
    client->in = g_byte_array_new();
    client->route = kv_route_new(addresses, error);
    if (client->route == NULL) {
        kv_client_free(client);
        return NULL;
    }
    return client;
}

void
kv_client_use_session(KvClient *client)
{
    client->sessions = true;
}

void
kv_client_free(KvClient *client)
{
    if (client == NULL) {
        return;
    }
    disconnect(client);
    kv_route_free(client->route);
    g_array_unref(client->reached);
    g_byte_array_unref(client->hello);
    g_byte_array_unref(client->out);
    g_byte_array_unref(client->in);
    g_clear_pointer(&client->value, g_bytes_unref);
    g_free(client);
}
