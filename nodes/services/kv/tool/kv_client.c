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
#include <poll.h>
#include <string.h>

#include "nodes/broker/broker_packet.h"
#include "nodes/client_pace.h"
#include "nodes/frame.h"
#include "nodes/leader_search.h"
#include "nodes/packed.h"
#include "nodes/permit.h"
#include "nodes/service/service_members.h"
#include "proto/kv.pb-c.h"

#define REPLY_MAX  (64u * 1024u * 1024u) /* an answer of 1 MiB, as JSON */
#define AGAIN_MS   20                    /* for a round of all nodes */
#define CONNECT_MS 1000                  /* twice as much with TLS */
#define FAILED_MS  100 /* a failed handshake or lookup is costly */
/* The first patience. A node that is silent for so long may be cut off. A
 * greeting or a read then goes to another node, but a write waits until its
 * time is over. */
#define MUTE SIM_S
/* A refused write is not sent again this late, or in the last quarter of a
 * shorter timeout. Its answer could miss the deadline, and a certain failure
 * would become an unknown outcome. */
#define LAST_MS 250

typedef enum Phase {
    PHASE_IDLE = 1,
    PHASE_RESTING,    /* pause until `until_ms`, then dial */
    PHASE_CONNECTING, /* until `until_ms`, then try the next */
    PHASE_SENDING,
    PHASE_RECEIVING,
} Phase;

struct KvClient {
    DialServers *servers;
    NodeId *nodes; /* at each server: at first its place in the list, then what
                    * it has said, or 0 if it has failed */
    LeaderSearch search;
    ClientPace pace;
    DialAddress hint; /* the address that the search follows */
    NodeId hinted;    /* the node that is expected there */
    DialAddress dead; /* a hint that has failed in this round */
    Dial dial;
    bool heard;      /* the node has answered on this connection */
    NodeId answered; /* the node of the last answer, or 0 */
    GArray *reached; /* NodeId */
    unsigned timeout_ms;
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
    char busy_why[160], denied_why[128];
    bool met_old;   /* a node was too old for this question */
    NodeId refuser; /* the last node that said it does not lead, or 0 */
    bool several_refused;
    bool hung_up; /* a tcp: address has ended a connection without an answer */
    NodeId unreached; /* the last hint, if the client had no address for it */
    char *obstacle;   /* a failure of TLS or of a host name, or NULL */
    char silent_why[800];
    int64_t deadline_ms;
    int64_t until_ms;
    GByteArray *hello; /* the greeting: a request without effect */
    GByteArray *out;
    size_t sent; /* bytes of the greeting or the question */
    Frame in;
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
static KvOutcome send_some(KvClient *client);
static KvOutcome receive_some(KvClient *client, KvAnswer *answer);
static KvOutcome take_reply(KvClient *client, const uint8_t *data, size_t size,
                            KvAnswer *answer);
static KvOutcome lost(KvClient *client, const char *why);
static void note_failure(KvClient *client);
static void next_node(KvClient *client, bool hinted);
static void disconnect(KvClient *client);

static int64_t
now_ms(void)
{
    return g_get_monotonic_time() / 1000;
}

static SimTime
now_ns(void)
{
    return (SimTime)now_ms() * SIM_MS;
}

static int64_t
patience_ms(const KvClient *client)
{
    return (int64_t)(client->pace.patience / SIM_MS);
}

const char *
kv_outcome_text(KvOutcome outcome)
{
    static const char *const texts[] = {
        "waiting", "ok",          "absent",  "mismatch",
        "unknown", "unavailable", "invalid", "denied",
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

    g_byte_array_set_size(out, (guint)(FRAME_HEADER + size));
    frame_header(out->data, size);
    seedbed__kv__request__pack(request, out->data + FRAME_HEADER);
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

    g_byte_array_set_size(out, (guint)(FRAME_HEADER + size));
    frame_header(out->data, size);
    memcpy(out->data + FRAME_HEADER, question->value, question->value_size);
    packed_put_u64(out->data + FRAME_HEADER + question->value_size, 1, id);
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
still_there(KvClient *client)
{
    uint8_t byte;

    return client->dial.established && dial_read(&client->dial, &byte, 1) == 0;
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
    client->search.failures = client->search.hints = 0;
    client->dead.text[0] = '\0';
    g_clear_pointer(&client->obstacle, g_free);
    client->met_old = false;
    client->refuser = client->unreached = 0;
    client->several_refused = client->hung_up = false;
    client->busy = false;
    g_clear_pointer(&client->value, g_bytes_unref);
    prepare(client);
    if (still_there(client)) {
        client->greeting = client->in_session && client->session == 0;
        client->phase = PHASE_SENDING;
        client->until_ms = now_ms() + patience_ms(client);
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
    *events = client->phase == PHASE_SENDING || client->dial.wants_write
                  ? POLLOUT
                  : POLLIN;
    return client->phase == PHASE_RESTING ? -1 : client->dial.fd;
}

/* A removed node cannot name the leader, even if the cluster has one. */
static const char *
explain_no_leader(KvClient *client)
{
    if (client->obstacle != NULL) {
        g_snprintf(client->silent_why, sizeof client->silent_why, "%s: %s",
                   silent, client->obstacle);
    } else if (client->unreached != 0) {
        g_snprintf(client->silent_why, sizeof client->silent_why,
                   "%s: node %u leads, but announces no address of this kind; "
                   "add it to --connect",
                   silent, client->unreached);
    } else if (client->refuser != 0 && !client->several_refused) {
        g_snprintf(client->silent_why, sizeof client->silent_why,
                   "%s: only node %u answered; if it is no longer a member, "
                   "add a member to --connect",
                   silent, client->refuser);
    } else if (client->hung_up && client->answered == 0) {
        g_snprintf(client->silent_why, sizeof client->silent_why,
                   "%s: a node closed the connection; if it uses TLS, write "
                   "tls: for tcp:",
                   silent);
    } else {
        return silent;
    }
    return client->silent_why;
}

/* The time is over. A question that was not sent completely has certainly had
 * no effect. */
static KvOutcome
time_out(KvClient *client)
{
    bool asked = client->doubtful ||
                 (client->phase == PHASE_RECEIVING && !client->greeting);

    next_node(client, false);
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

static bool
too_late_to_retry(const KvClient *client, int64_t now)
{
    bool refused = client->refuser != 0 || client->busy;

    return refused && !client->read_only && !client->doubtful &&
           client->sent == 0 &&
           client->deadline_ms - now < MIN(client->timeout_ms / 4, LAST_MS);
}

/* Does the next action of the current phase. *@moved is true if there may be
 * more to do at once. */
static KvOutcome
move(KvClient *client, KvAnswer *answer, bool *moved)
{
    int64_t now = now_ms();

    *moved = false;
    switch (client->phase) {
    case PHASE_RESTING:
        if (now >= client->until_ms) {
            dial(client);
        }
        return KV_WAITING;
    case PHASE_CONNECTING:
        if (!dial_advance(&client->dial)) {
            note_failure(client);
        } else if (client->dial.established) {
            client->phase = PHASE_SENDING;
            client->until_ms = now + patience_ms(client);
            *moved = true;
        } else if (now >= client->until_ms) {
            next_node(client, false);
        }
        return KV_WAITING;
    case PHASE_SENDING:
        if (too_late_to_retry(client, now)) {
            client->phase = PHASE_RESTING;
            client->until_ms = client->deadline_ms;
            return KV_WAITING;
        }
        *moved = true;
        return send_some(client);
    case PHASE_RECEIVING:
        if ((client->repeats || client->greeting) && now >= client->until_ms) {
            client->doubtful |= !client->greeting;
            client_pace_silent(&client->pace, now_ns(), false);
            next_node(client, false);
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
        answer->node = client->answered ?: client->search.server;
        answer->why = client->why;
    }
    return outcome;
}

/* ---- connections ---- */

static void
forget_input(KvClient *client)
{
    frame_clear(&client->in);
    frame_init(&client->in, REPLY_MAX);
}

static void
disconnect(KvClient *client)
{
    dial_close(&client->dial);
    forget_input(client);
    client->sent = 0;
    client->greeting = client->heard = false;
}

static void
dial(KvClient *client)
{
    const DialAddress *address =
        client->search.elsewhere
            ? &client->hint
            : &client->servers->list[client->search.server - 1];

    disconnect(client);
    client->greeting =
        client->in_session ? client->session == 0 : !client->read_only;
    client->phase = PHASE_CONNECTING;
    if (dial_open(&client->dial, address)) {
        client->until_ms =
            now_ms() +
            (address->kind == DIAL_TLS ? 2 * CONNECT_MS : CONNECT_MS);
    } else {
        note_failure(client);
    }
}

/* Returns the entry of `nodes` for the current address, or NULL. */
static NodeId *
listed_node(const KvClient *client)
{
    for (unsigned i = 0; i < client->servers->count; i++) {
        if (strcmp(client->servers->list[i].text, client->dial.address.text) ==
            0) {
            return &client->nodes[i];
        }
    }
    return NULL;
}

/* The question has had no effect at this node. If @hinted, `hint` is next. */
static void
next_node(KvClient *client, bool hinted)
{
    NodeId *node = listed_node(client);
    LeaderSearch *search = &client->search;
    SimTime pause;

    /* The next hint must not lead to a silent address again. The list may have
     * the leader under another one. */
    if (node != NULL && !client->heard) {
        *node = 0;
    }
    if (search->elsewhere && !client->heard) {
        client->dead = client->hint;
    } else if (search->failures % search->count == 0) {
        client->dead.text[0] = '\0';
    }
    pause =
        leader_search_next(search, hinted ? LEADER_SEARCH_ELSEWHERE : 0, NULL);
    disconnect(client);
    client->phase = PHASE_RESTING;
    client->until_ms = now_ms() + (int64_t)(pause / SIM_MS);
}

/* Leaves a node whose socket has failed. A node that is down is normal, but the
 * user must learn of a wrong certificate or host name. */
static void
note_failure(KvClient *client)
{
    const Dial *failed = &client->dial;

    next_node(client, false);
    if (failed->cause == EPROTO ||
        (failed->cause == EHOSTUNREACH && client->obstacle == NULL)) {
        g_free(client->obstacle);
        client->obstacle =
            g_strdup_printf("%s: %s", failed->address.text, failed->error);
        client->until_ms += FAILED_MS;
    }
}

/* Sets `hint` to the address of node @leader. The client's own list counts
 * before the @announced address. Returns false if neither can be used. */
static bool
find_leader(KvClient *client, NodeId leader, ProtobufCBinaryData announced)
{
    g_autofree char *text = g_strndup((char *)announced.data, announced.len);
    const DialAddress *from = &client->dial.address;
    /* A node on this machine may name a Unix socket. */
    bool local = from->kind == DIAL_TCP && client->servers->context == NULL &&
                 (g_str_has_prefix(from->host, "127.") ||
                  strcmp(from->host, "::1") == 0);

    client->hinted = leader;
    for (unsigned i = 0; i < client->servers->count; i++) {
        client->hint = client->servers->list[i];
        if (client->nodes[i] == leader && client->hint.kind >= from->kind) {
            return true;
        }
    }
    if (text != NULL &&
        dial_choose_hint(client->servers, local ? DIAL_UNIX : from->kind, text,
                         &client->hint)) {
        return strcmp(client->hint.text, client->dead.text) != 0;
    }
    client->unreached = text != NULL ? leader : 0;
    return false;
}

/* The connection broke. An incomplete question has no effect. */
static KvOutcome
lost(KvClient *client, const char *why)
{
    bool certain = client->greeting || client->sent < client->out->len;

    client->hung_up |= client->dial.address.kind == DIAL_TCP;
    if (why == closed) {
        note_failure(client);
    } else {
        next_node(client, false);
    }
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
    client->until_ms = now_ms() + patience_ms(client);
}

static KvOutcome
send_some(KvClient *client)
{
    const GByteArray *out = client->greeting ? client->hello : client->out;
    ssize_t count =
        dial_write(&client->dial,
                   slice_of(out->data + client->sent, out->len - client->sent));

    if (count < 0) {
        return lost(client, closed);
    }
    client->sent += (size_t)count;
    if (client->sent < out->len) {
        return KV_WAITING;
    }
    client->phase = PHASE_RECEIVING;
    client->until_ms += client->greeting ? 0 : client->question.wait_ms;
    return KV_WAITING;
}

static KvOutcome
receive_some(KvClient *client, KvAnswer *answer)
{
    FrameStatus status = FRAME_MORE;
    uint8_t bytes[65536];
    KvOutcome outcome;
    Slice reply;

    while (status == FRAME_MORE) {
        ssize_t count = dial_read(&client->dial, bytes, sizeof bytes);

        if (count <= 0) {
            return count == 0 ? KV_WAITING : lost(client, closed);
        }
        frame_feed(&client->in, slice_of(bytes, (size_t)count));
        status = frame_next(&client->in, &reply);
    }
    outcome = status == FRAME_BAD
                  ? lost(client, strange)
                  : take_reply(client, reply.data, reply.size, answer);
    forget_input(client);
    return outcome;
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
        client->unreached = 0;
        next_node(client, reply->leader != 0 &&
                              find_leader(client, reply->leader, reply->value));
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
            next_node(client, false);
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

/* A node of the first release does not say its number. */
static void
note_answer(KvClient *client, const Seedbed__Kv__Reply *reply)
{
    const NodeId *at = kv_client_reached(client);
    NodeId node = reply->node, *listed = listed_node(client);
    int64_t took = now_ms() - (client->until_ms - patience_ms(client));

    client_pace_answered(&client->pace, now_ns(),
                         (SimTime)MAX(took, 0) * SIM_MS);
    if (reply->status == SEEDBED__KV__STATUS__NOT_LEADER) {
        client_pace_redirected(&client->pace, now_ns(), reply->leader);
    } else if (!client->greeting) {
        client_pace_served(&client->pace, now_ns(), 1, client->doubtful);
    }
    client->heard = true;
    client->search.found |=
        reply->status == SEEDBED__KV__STATUS__OK && !client->greeting;
    client->answered = node
                           ?: client->search.elsewhere ? client->hinted
                                                       : client->search.server;
    if (listed != NULL) {
        *listed = client->answered;
    }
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
        next_node(client, false);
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
    note_answer(client, reply);
    if (reply->status == SEEDBED__KV__STATUS__INVALID &&
        permit_is_refusal(slice_of(reply->value.data, reply->value.len))) {
        g_snprintf(client->denied_why, sizeof client->denied_why, "%.*s",
                   (int)reply->value.len, (const char *)reply->value.data);
        for (char *at = client->denied_why; *at != '\0'; at++) {
            *at = g_ascii_isprint(*at) ? *at : '?';
        }
        client->why = client->denied_why;
        /* An earlier attempt may have been allowed. */
        outcome =
            client->doubtful && !client->read_only ? KV_UNKNOWN : KV_DENIED;
    } else if (client->question.operation == KV_ADMINISTER && reply->id == 0 &&
               reply->status == SEEDBED__KV__STATUS__INVALID) {
        /* A node of the first release finds no id in such a question. */
        client->met_old = true;
        next_node(client, false);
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
kv_client_of(DialServers *servers, unsigned timeout_ms)
{
    KvClient *client = g_new0(KvClient, 1);

    client->servers = g_rc_box_acquire(servers);
    client->dial = (Dial){.fd = -1, .servers = servers};
    client->search = (LeaderSearch){.count = servers->count,
                                    .server = 1,
                                    .pause_min = SIM_MS,
                                    .round_max = AGAIN_MS * SIM_MS};
    client->nodes = g_new(NodeId, servers->count);
    for (unsigned i = 0; i < servers->count; i++) {
        client->nodes[i] = i + 1;
    }
    client->phase = PHASE_IDLE;
    client->timeout_ms = timeout_ms;
    client_pace_init(&client->pace, RETRY_ADAPTIVE, MUTE,
                     MAX(timeout_ms * SIM_MS, 2 * MUTE));
    client->reached = g_array_new(TRUE, FALSE, sizeof(NodeId));
    client->hello = g_byte_array_new();
    client->out = g_byte_array_new();
    frame_init(&client->in, REPLY_MAX);
    return client;
}

KvClient *
kv_client_new(const char *addresses, unsigned timeout_ms, GError **error)
{
    g_autoptr(DialServers) servers = dial_servers_new(
        addresses != NULL ? &(ConnectOptions){.servers = addresses}
                          : &connect_options,
        error);

    return servers != NULL ? kv_client_of(servers, timeout_ms) : NULL;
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
    dial_servers_unref(client->servers);
    g_free(client->nodes);
    g_free(client->obstacle);
    g_array_unref(client->reached);
    g_byte_array_unref(client->hello);
    g_byte_array_unref(client->out);
    g_clear_pointer(&client->value, g_bytes_unref);
    g_free(client);
}
