/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/services/kv/tool/kv_members.h"

#include <stdio.h>
#include <string.h>

#include "nodes/raft/raft_members.h"
#include "nodes/service/service_members.h"

#define POLL_MS 50
/* The pause before a transfer is asked for again; it doubles up to the most. */
#define PAUSE_FIRST_MS 500
#define PAUSE_MOST_MS  4000

typedef struct Transfer {
    gint64 asked_at; /* monotonic microseconds */
    unsigned pause_ms;
    uint64_t behind; /* of the successor, in the previous list */
} Transfer;

static const struct {
    const char *name;
    unsigned least, most; /* numbers of nodes behind it */
} verbs[] = {
    {"members", 0, 0}, {"add", 1, 1},      {"remove", 1, 1},
    {"replace", 2, 2}, {"transfer", 0, 1},
};

static const ServiceAdminister list = {.verb = SERVICE_LIST};

static KvOutcome ask(KvClient *client, const ServiceAdminister *administer,
                     KvAnswer *answer);
static void print_members(const KvAnswer *answer, bool json);
static bool reached(const KvAnswer *answer, const ServiceAdminister *wanted,
                    unsigned old_leader);

static int
find(const char *verb)
{
    for (int i = 0; i < (int)G_N_ELEMENTS(verbs); i++) {
        if (strcmp(verbs[i].name, verb) == 0) {
            return i;
        }
    }
    return -1;
}

bool
kv_members_knows(const char *verb)
{
    return find(verb) >= 0;
}

/* Returns false if @words are no valid command. */
static bool
parse(char **words, ServiceAdminister *wanted)
{
    unsigned count = g_strv_length(words) - 1;
    int verb = find(words[0]);
    guint64 nodes[2] = {0, 0};

    if (verb < 0 || count < verbs[verb].least || count > verbs[verb].most) {
        return false;
    }
    for (unsigned i = 0; i < count; i++) {
        if (!g_ascii_string_to_unsigned(words[i + 1], 10, 1, NODE_ID_MAX,
                                        &nodes[i], NULL)) {
            return false;
        }
    }
    *wanted = (ServiceAdminister){.verb = SERVICE_CHANGE};
    if (strcmp(words[0], "members") == 0) {
        *wanted = list;
    } else if (strcmp(words[0], "transfer") == 0) {
        wanted->verb = SERVICE_TRANSFER;
        wanted->to = (NodeId)nodes[0];
    } else if (strcmp(words[0], "add") == 0) {
        wanted->add = (NodeId)nodes[0];
    } else {
        wanted->remove = (NodeId)nodes[0];
        wanted->add = (NodeId)nodes[1];
    }
    return true;
}

/* Returns the part of node @id in a list of members, or -1 if it is none. */
static int
part_of(const KvAnswer *answer, NodeId id)
{
    gsize size;
    const uint8_t *data = g_bytes_get_data(answer->value, &size);
    Slice value = slice_of(data, size);
    ServiceMember member;

    while (service_members_read(&value, &member)) {
        if (member.id == id) {
            return (int)member.part;
        }
    }
    return -1;
}

/* Call it with the leader's refusal in @answer. Returns true if an earlier
 * command has begun or finished the @wanted change. Otherwise prints why not.
 * Removing a node that is no member is an error: the number may be wrong. */
static bool
repeats(KvClient *client, const ServiceAdminister *wanted, KvAnswer *answer)
{
    gsize size;
    const char *data = g_bytes_get_data(answer->value, &size);
    g_autofree char *reason = g_strdup_printf("%.*s", (int)size, data);
    int added = -1, removed = 0;

    if (wanted->verb == SERVICE_CHANGE &&
        ask(client, &(ServiceAdminister){.verb = SERVICE_LIST}, answer) ==
            KV_OK) {
        added = part_of(answer, wanted->add);
        removed = part_of(answer, wanted->remove);
    }
    if (added > 0 && (added & RAFT_LEAVES) == 0 &&
        (removed < 0 ? wanted->remove == 0 || (added & RAFT_VOTES) != 0
                     : (removed & RAFT_LEAVES) != 0)) {
        if (reached(answer, wanted, 0) && wanted->remove != 0) {
            fprintf(stderr,
                    "seedbed-kv: nothing changed: node %u is not a member, and "
                    "node %u already is\n",
                    wanted->remove, wanted->add);
        } else if (reached(answer, wanted, 0)) {
            fprintf(stderr, "seedbed-kv: already done: node %u is a member\n",
                    wanted->add);
        }
        return true;
    }
    if (wanted->remove != 0 && removed < 0) {
        fprintf(stderr, "seedbed-kv: not done: node %u is no member\n",
                wanted->remove);
    } else if (added > 0) {
        fprintf(stderr, "seedbed-kv: not done: node %u is a member already\n",
                wanted->add);
    } else {
        fprintf(stderr, "seedbed-kv: not done: %s\n", reason);
    }
    return false;
}

/* Returns the joining member that is furthest behind, or 0. All changes wait
 * for it. */
static NodeId
slowest(const KvAnswer *answer)
{
    gsize size;
    const uint8_t *data = g_bytes_get_data(answer->value, &size);
    Slice value = slice_of(data, size);
    ServiceMember member, last = {0};

    while (service_members_read(&value, &member)) {
        if ((member.part & RAFT_JOINS) != 0 && member.behind > last.behind) {
            last = member;
        }
    }
    return last.id;
}

static void
print_timeout(NodeId awaited, NodeId successor)
{
    fputs("seedbed-kv: not complete in time; it may go on, see seedbed-kv "
          "members",
          stderr);
    if (awaited != 0) {
        fprintf(stderr,
                "; it waits for node %u to catch up (to cancel that: "
                "seedbed-kv remove %u)",
                awaited, awaited);
    } else if (successor != 0) {
        fprintf(stderr,
                "; node %u does not answer, or is too slow to take over",
                successor);
    }
    fputc('\n', stderr);
}

static bool
is_unknown_node(const KvAnswer *answer)
{
    g_autoptr(GBytes) reason =
        g_bytes_new_static(RAFT_MEMBERS_UNKNOWN, strlen(RAFT_MEMBERS_UNKNOWN));

    return answer->outcome == KV_MISMATCH &&
           g_bytes_equal(answer->value, reason);
}

/* Asks for @wanted. A new node may take until @until to greet the leader.
 * Prints the reason if the result is KV_MISMATCH. */
static KvOutcome
request(KvClient *client, const ServiceAdminister *wanted, gint64 until,
        KvAnswer *answer)
{
    while (ask(client, wanted, answer) == KV_MISMATCH) {
        if (!is_unknown_node(answer)) {
            return repeats(client, wanted, answer) ? KV_OK : KV_MISMATCH;
        }
        if (g_get_monotonic_time() >= until) {
            fprintf(stderr,
                    "seedbed-kv: not done: the leader does not know node %u; "
                    "start it as in NEW NODES of seedbed-node(1)\n",
                    wanted->add);
            break;
        }
        g_usleep(POLL_MS * 1000);
    }
    return answer->outcome;
}

/* Returns true if the list in @answer shows the @wanted change, done or not. */
static bool
has_begun(const KvAnswer *answer, const ServiceAdminister *wanted)
{
    int removed = part_of(answer, wanted->remove);

    return wanted->add != 0 ? part_of(answer, wanted->add) > 0
                            : removed < 0 || (removed & RAFT_LEAVES) != 0;
}

/* A leader gives a transfer up after an election time-out, and another node
 * may win the election. So this asks again for a transfer to node @to, or if
 * that is 0, to the best voter of the list in @answer. A leader accepts no
 * writes during a transfer. Therefore it asks only after a pause, and only for
 * a voter that has the whole log or is catching up. */
static void
repeat_transfer(KvClient *client, NodeId to, Transfer *transfer,
                KvAnswer *answer)
{
    gsize size;
    const uint8_t *data = g_bytes_get_data(answer->value, &size);
    Slice value = slice_of(data, size);
    ServiceMember member, best = {.behind = UINT64_MAX};

    while (service_members_read(&value, &member)) {
        if ((to == 0 ? member.id != answer->node : member.id == to) &&
            (member.part & RAFT_VOTES) != 0 && !member.witness &&
            member.behind < best.behind) {
            best = member;
        }
    }
    if ((best.behind == 0 || best.behind < transfer->behind) &&
        g_get_monotonic_time() >=
            transfer->asked_at + (gint64)transfer->pause_ms * 1000) {
        ask(client,
            &(ServiceAdminister){.verb = SERVICE_TRANSFER, .to = best.id},
            answer);
        transfer->asked_at = g_get_monotonic_time();
        transfer->pause_ms = MIN(2 * transfer->pause_ms, PAUSE_MOST_MS);
    }
    transfer->behind = best.behind;
}

/* Waits until the request that got @answer is carried out. If the leader fails,
 * the next one may lack a change; then it is sent again. If a change vanishes
 * under one leader, somebody has cancelled it, and it is not sent again. */
static KvOutcome
await(KvClient *client, const ServiceAdminister *wanted, gint64 until,
      KvAnswer *answer)
{
    unsigned old_leader = answer->node, seen_at = 0;
    NodeId awaited = 0;
    ServiceAdminister settled = {.verb = SERVICE_LIST, .committed = true};
    Transfer transfer = {g_get_monotonic_time(), PAUSE_FIRST_MS, 0};

    while (ask(client, &settled, answer) != KV_OK ||
           !reached(answer, wanted, old_leader)) {
        if (answer->outcome == KV_OK && wanted->verb == SERVICE_CHANGE) {
            awaited = slowest(answer);
            if (has_begun(answer, wanted)) {
                seen_at = answer->node;
            } else if (answer->node != seen_at &&
                       request(client, wanted, until, answer) == KV_MISMATCH) {
                return KV_MISMATCH;
            }
        }
        if (g_get_monotonic_time() >= until) {
            print_timeout(awaited, answer->outcome == KV_OK ? wanted->to : 0);
            return KV_UNKNOWN;
        }
        if (answer->outcome == KV_OK && wanted->verb == SERVICE_TRANSFER) {
            repeat_transfer(client, wanted->to, &transfer, answer);
        }
        g_usleep(POLL_MS * 1000);
    }
    return KV_OK;
}

bool
kv_members_run(KvClient *client, char **words, bool force, bool json,
               unsigned timeout_ms, KvOutcome *outcome)
{
    gint64 until = g_get_monotonic_time() + (gint64)timeout_ms * 1000;
    ServiceAdminister wanted;
    KvAnswer answer;

    if (!parse(words, &wanted)) {
        return false;
    }
    wanted.force = force;
    *outcome = request(client, &wanted, until, &answer);
    if (*outcome == KV_UNAVAILABLE || *outcome == KV_INVALID ||
        *outcome == KV_DENIED) {
        fprintf(stderr, "seedbed-kv: not done: %s\n",
                answer.why != NULL ? answer.why
                                   : "the nodes are too old for this");
    } else if (*outcome != KV_MISMATCH && wanted.verb != SERVICE_LIST) {
        *outcome = await(client, &wanted, until, &answer);
    }
    if (*outcome == KV_OK) {
        print_members(&answer, json);
    } else if (json) {
        printf("{\"outcome\":\"%s\",\"index\":0,\"node\":%u}\n",
               kv_outcome_text(*outcome), answer.node);
    }
    return true;
}

static KvOutcome
ask(KvClient *client, const ServiceAdminister *administer, KvAnswer *answer)
{
    KvQuestion question = {.operation = KV_ADMINISTER,
                           .administer = administer};

    kv_client_ask(client, &question, answer);
    return answer->outcome;
}

/* Returns true if the members in @answer are as @wanted, and nothing changes
 * any more. */
static bool
reached(const KvAnswer *answer, const ServiceAdminister *wanted,
        unsigned old_leader)
{
    gsize size;
    const uint8_t *data = g_bytes_get_data(answer->value, &size);
    Slice value = slice_of(data, size);
    bool added = wanted->add == 0, removed = true, changes = false;
    ServiceMember member;

    if (wanted->verb == SERVICE_TRANSFER) {
        return wanted->to == 0 ? answer->node != old_leader
                               : answer->node == wanted->to;
    }
    while (service_members_read(&value, &member)) {
        added |= member.id == wanted->add;
        removed &= member.id != wanted->remove;
        changes |= (member.part & ~(unsigned)RAFT_VOTES) != 0;
    }
    return added && removed && !changes;
}

static void
print_members(const KvAnswer *answer, bool json)
{
    gsize size;
    const uint8_t *data = g_bytes_get_data(answer->value, &size);
    Slice value = slice_of(data, size);
    ServiceMember member;
    const char *comma = "";

    if (json) {
        printf("{\"leader\":%u,\"members\":[", answer->node);
    }
    while (service_members_read(&value, &member)) {
        const char *part = member.part & RAFT_LEAVES  ? "leaves"
                           : member.part & RAFT_JOINS ? "joins"
                           : member.part & RAFT_VOTES ? "votes"
                                                      : "learns";

        if (json) {
            printf("%s{\"node\":%u,\"part\":\"%s\",\"behind\":%llu%s}", comma,
                   member.id, part, (unsigned long long)member.behind,
                   member.witness ? ",\"witness\":true" : "");
            comma = ",";
        } else {
            printf("%u %s%s%s", member.id, part,
                   member.witness ? ", witness" : "",
                   member.id == answer->node ? ", leads" : "");
            if (member.behind > 0) {
                printf(", %llu behind", (unsigned long long)member.behind);
            }
            putchar('\n');
        }
    }
    if (json) {
        puts("]}");
    }
}
