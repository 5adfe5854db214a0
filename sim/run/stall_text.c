/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a stall from those who wait to those whom they need, and says what
 * holds these up. A fault elsewhere is left out. If nothing holds them up, the
 * program is to blame, and its last messages are shown instead. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/ports.h"
#include "sim/trace/first_words.h"

/* A hold matters if it takes this many percent of the time that a request
 * waits. Without a fault behind it, it must take more. */
#define STRONG       15u
#define STRONG_ALONE 50u
/* Each kind of line is shown at most this often. */
#define SHOWN      4u
#define ANY_LEADER UINT32_MAX

/* The places of a host in a stall. The first with a hold names the cause. */
enum { ROLE_LEADER = 1, ROLE_ASKED, ROLE_FOLLOWER, ROLE_NODE, ROLE_CLIENT };

typedef struct Writer {
    Stall *stall;
    GString *out;
    unsigned first, end; /* the looks that count */
    SimTime from, until;
    SimTime patience;      /* a delay of this length is a full stop */
    GPtrArray *requests;   /* StallRequest: one of each line */
    const StallWait *wait; /* or NULL */
    NodeId lagging;        /* or 0 */
    NodeId leader;         /* at most looks, or 0 */
    bool has_roles, entry_waits;
} Writer;

#define EACH(type, item, array)                                                \
    for (type **item##_at = (type **)(array)->pdata, *item;                    \
         item##_at != (type **)(array)->pdata + (array)->len &&                \
         (item = *item##_at);                                                  \
         item##_at++)
#define SECONDS(time) ((double)(time) / 1e9)

typedef struct Name {
    char text[56];
} Name;

static Name
name_of(const Stall *stall, NodeId id)
{
    const Scenario *scenario = stall->scenario;
    Name name;

    g_snprintf(
        name.text, sizeof name.text, "%c%u%s",
        id <= scenario->node_count ? 'n' : 'c', id,
        trace_words_member(
            (TraceGroups){scenario->hosts, scenario->host_group_count}, id));
    return name;
}

void
stall_text_hosts(const Stall *stall, GString *out, const NodeSet *set)
{
    unsigned count = 0;

    for (NodeId id = 0; (id = node_set_next(set, id)) != 0 && count++ < 8;) {
        g_string_append_printf(out, " %s", name_of(stall, id).text);
    }
    g_string_append(out, count > 8 ? " ..." : "");
}

static void
add_host(NodeSet *set, NodeId id)
{
    if (id >= 1 && id <= NODE_SET_MAX) {
        node_set_add(set, id);
    }
}

char *
stall_text_message(const StallTalk *talk)
{
    g_autoptr(GString) says = g_string_new(NULL);
    GString *out = g_string_new(NULL);
    Slice bytes = slice_of(talk->bytes->data, talk->bytes->len);
    bool reply = (talk->link & LINK_ACCEPTED) != 0;
    uint16_t source, target;

    if (talk->stream &&
        trace_words_framing(talk->channel) == COMPANION_FRAMING_LENGTH) {
        bytes = slice_sub(bytes, 4, SIZE_MAX);
    }
    (void)ports_take_udp(talk->channel, &bytes, &source, &target);
    if (!talk->stream || !first_words(out, bytes, reply)) {
        trace_words_message(out, says, talk->channel, reply, bytes.data,
                            bytes.size);
    }
    if (g_str_equal(out->str, "noise")) {
        g_string_printf(out, "%zu bytes", talk->size);
    } else if (says->len > 0) {
        /* The number of a request tells nothing here. */
        const char *words = says->str[0] == '#'
                                ? says->str + strcspn(says->str, " ")
                                : says->str;

        g_string_append_printf(out, " %.120s", words + (*words == ' '));
    }
    return g_string_free(out, FALSE);
}

/* Returns how many percent of the time @hold takes while @leader leads. */
static unsigned
strength_of(const Writer *writer, const StallHold *hold, NodeId leader)
{
    SimTime full =
        hold->what.kind < WORLD_HOLD_LINK_LOSS ? writer->patience : SIM_S;
    uint64_t sum = 0, count = 0;

    for (unsigned i = writer->first; i < writer->end; i++) {
        if (leader == ANY_LEADER || writer->stall->looks[i].leader == leader) {
            sum += MIN(hold->amounts[i], full) * 100 / full;
            count++;
        }
    }
    return (unsigned)(sum / MAX(count, 1));
}

/* Returns true if @host is held up while @leader leads; if @peer is not 0, its
 * link to that host in either direction. With a @role, marks these holds. */
static bool
blame(const Writer *writer, NodeId leader, NodeId host, NodeId peer,
      unsigned role)
{
    bool found = false;

    EACH (StallHold, hold, writer->stall->holds) {
        const WorldHold *what = &hold->what;
        unsigned strength;

        if (what->kind == WORLD_HOLD_OTHER ||
            !((what->host == host && what->peer == peer) ||
              (what->host == peer && what->peer == host))) {
            continue;
        }
        strength = strength_of(writer, hold, leader);
        if (strength >= (what->faults[0] != 0 ? STRONG : STRONG_ALONE)) {
            found = true;
            if (role != 0 && (hold->role == 0 || role < hold->role)) {
                hold->about = host;
                hold->role = role;
                hold->strength = strength;
            }
        }
    }
    return found;
}

/* Returns the voters that nothing holds up, and that reach @hub. */
static NodeSet
free_voters(const Writer *writer, const StallLook *look, NodeId hub)
{
    NodeSet able = {0};

    for (NodeId id = 1; id <= writer->stall->view->node_count; id++) {
        if (stall_votes(writer->stall, &look->members, id) &&
            !blame(writer, look->leader, id, 0, 0) &&
            (id == hub || !blame(writer, look->leader, id, hub, 0))) {
            add_host(&able, id);
        }
    }
    return able;
}

static unsigned
quorum_of(const Writer *writer, const StallLook *look)
{
    return (node_set_count(&look->members.voters)
                ?: MIN(writer->stall->view->node_count, NODE_SET_MAX)) /
               2 +
           1;
}

/* Blames the leader of @look, and the voters unless a majority is free. */
static void
blame_quorum(const Writer *writer, const StallLook *look)
{
    const Stall *stall = writer->stall;
    NodeId leader = look->leader, count = stall->view->node_count;
    unsigned role = leader != 0 ? ROLE_FOLLOWER : ROLE_NODE;
    bool all_links = leader != 0;

    if (leader != 0 && blame(writer, leader, leader, 0, ROLE_LEADER)) {
        role = 0; /* the voters would not help */
    }
    for (NodeId id = 1; id <= count; id++) {
        if (leader == 0 || id == leader) {
            NodeSet able = free_voters(writer, look, id);

            if (node_set_count(&able) + (role == 0) >=
                    quorum_of(writer, look) &&
                (leader != 0 || node_set_has(&able, id))) {
                return;
            }
        } else if (stall_votes(stall, &look->members, id)) {
            all_links &= blame(writer, leader, id, leader, 0);
        }
    }
    for (NodeId id = 1; id <= count; id++) {
        if (id == leader || !stall_votes(stall, &look->members, id)) {
            continue;
        }
        if (all_links) {
            blame(writer, leader, leader, id, ROLE_LEADER);
        } else if (!blame(writer, leader, id, 0, role ?: ROLE_FOLLOWER)) {
            for (NodeId peer = 1; peer <= count; peer++) {
                if (leader != 0 ? peer == leader
                                : stall_votes(stall, &look->members, peer)) {
                    blame(writer, leader, id, peer, role ?: ROLE_FOLLOWER);
                }
            }
        }
    }
}

/* Without roles, a host may need each one that it has sent something to. */
static void
blame_all(const Writer *writer)
{
    NodeId nodes = writer->stall->scenario->node_count;

    EACH (StallTalk, talk, writer->stall->talks) {
        NodeId low = MIN(talk->from, talk->to);

        blame(writer, 0, low, 0, ROLE_NODE);
        blame(writer, 0, talk->to, 0,
              talk->to <= nodes ? ROLE_NODE : ROLE_CLIENT);
        if (talk->at >= writer->from || talk->drop != NULL) {
            blame(writer, 0, low, talk->from + talk->to - low, ROLE_NODE);
        }
    }
}

/* Blames what those who wait need while the leader of @look leads. */
static void
blame_needs(const Writer *writer, const StallLook *look)
{
    NodeId leader = look->leader, named = writer->stall->violation->node;
    NodeId subjects[] = {writer->lagging, writer->wait ? writer->wait->node : 0,
                         named};
    bool needs_all = writer->entry_waits ||
                     (writer->requests->len == 0 && writer->lagging == 0);

    EACH (StallRequest, request, writer->requests) {
        NodeId to = request->target;
        bool held = blame(writer, leader, request->client, 0, ROLE_CLIENT);

        if (to != 0) {
            held |= blame(writer, leader, request->client, to, ROLE_CLIENT);
        }
        if (to != 0 && to != leader) {
            held |= blame(writer, leader, to, 0, ROLE_ASKED) ||
                    (leader && blame(writer, leader, to, leader, ROLE_ASKED));
        }
        needs_all |= !held;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(subjects); i++) {
        NodeId id = subjects[i], other = leader ?: named;

        if (id != 0 && id != leader &&
            !blame(writer, leader, id, 0, ROLE_NODE) && other != 0) {
            blame(writer, leader, id, other, ROLE_NODE);
            blame(writer, leader, other, 0, leader ? ROLE_LEADER : ROLE_NODE);
        }
    }
    if (needs_all && writer->has_roles) {
        blame_quorum(writer, look);
    } else if (needs_all && named == 0) {
        blame_all(writer);
    }
}

/* Follows the stall under each leader that lasted for a fifth of it. */
static void
follow(Writer *writer)
{
    const StallLook *looks = writer->stall->looks;
    unsigned most = 0;

    for (NodeId id = 0; id <= writer->stall->view->node_count; id++) {
        unsigned count = 0, middle = 0;

        for (unsigned i = writer->first; i < writer->end; i++) {
            count += looks[i].leader == id;
        }
        for (unsigned i = writer->first, n = 0; n <= count / 2 && count; i++) {
            n += looks[middle = i].leader == id;
        }
        if (count * 5 >= writer->end - writer->first) {
            blame_needs(writer, &looks[middle]);
        }
        writer->leader = count > most ? id : writer->leader;
        most = MAX(most, count);
    }
}

static bool
same_fate(const StallRequest *one, const StallRequest *other)
{
    return one->target == other->target &&
           (one->reply == NULL) == (other->reply == NULL);
}

static void
put_target(const Writer *writer, const StallRequest *request)
{
    const Stall *stall = writer->stall;
    NodeId to = request->target;
    unsigned leads = 0;

    for (unsigned i = writer->first; i < writer->end; i++) {
        leads += stall->looks[i].leader == to;
    }
    g_string_append_printf(
        writer->out, " at %s%s%s", to ? name_of(stall, to).text : "no node",
        to == 0 || leads == 0 ? ""
        : leads * 10 >= (writer->end - writer->first) * 9
            ? ", the leader"
            : ", a leader at times",
        to && stall->core && !stall->core[to] ? ", outside the core" : "");
}

/* Writes a line for each node at which many requests waited in vain. */
static void
put_requests(Writer *writer)
{
    Stall *stall = writer->stall;
    g_autoptr(GPtrArray) rest = g_ptr_array_new();
    SimTime waited = 0, slowest = stall->slowest.ended - stall->slowest.began;
    unsigned all;

    EACH (StallRequest, one, stall->requests) {
        /* A request that has only just begun tells nothing. */
        if (one->ended > writer->from && one->began < writer->until &&
            (one->outcome != 0 ||
             one->ended - one->began >
                 MIN(SIM_S, (writer->until - writer->from) / 2))) {
            g_ptr_array_add(rest, one);
            waited = MAX(waited, one->ended - one->began);
        }
    }
    writer->patience = MAX(MIN(waited ?: slowest ?: SIM_S, SIM_S), SIM_MS);
    for (all = rest->len; rest->len > 0 && writer->requests->len < SHOWN;) {
        unsigned most = 0, counts[CLIENT_INFO + 1] = {0};
        StallRequest *best = NULL;

        for (unsigned i = 0; i < rest->len; i += rest->len / 64 + 1) {
            unsigned count = 0;

            EACH (StallRequest, other, rest) {
                count += same_fate(rest->pdata[i], other);
            }
            best = count >= most ? rest->pdata[i] : best;
            most = MAX(most, count);
        }
        if (most * 10 < all) {
            break;
        }
        for (unsigned i = rest->len; i-- > 0;) {
            if (same_fate(rest->pdata[i], best)) {
                const StallRequest *one = g_ptr_array_steal_index(rest, i);

                counts[MIN(one->outcome, CLIENT_INFO)]++;
            }
        }
        g_string_append_printf(writer->out, "%-9s %u",
                               writer->requests->len ? "" : "requests", most);
        put_target(writer, best);
        g_string_append_printf(
            writer->out, ": %u failed, %u gave up, %u open; %s%s\n",
            counts[CLIENT_FAIL], counts[CLIENT_INFO], counts[0],
            best->reply ? "it said: " : "nothing came back", best->reply ?: "");
        g_ptr_array_add(writer->requests, best);
    }
    if (all == 0 && writer->wait == NULL && writer->lagging == 0 &&
        slowest * 2 >= MIN(SIM_S, writer->until - writer->from)) {
        g_string_append_printf(writer->out, "requests  the slowest took %.3f s",
                               SECONDS(slowest));
        put_target(writer, &stall->slowest);
        g_string_append_c(writer->out, '\n');
        g_ptr_array_add(writer->requests, &stall->slowest);
    }
}

/* Writes the last changes, back to those that held when the stall began. */
static void
put_changes(const Writer *writer)
{
    const GArray *changes = writer->stall->changes;
    g_autoptr(GString) lines = g_string_new(NULL);
    bool done[2] = {false, false};
    unsigned count = 0;

    for (unsigned i = changes->len; i-- > 0;) {
        const StallChange *one = &g_array_index(changes, StallChange, i);

        if (one->at <= writer->until && !done[one->of_leader] &&
            count++ < SHOWN) {
            g_autofree char *line = g_strdup_printf("%10s%s\n", "", one->text);

            g_string_prepend(lines, line);
        }
        done[one->of_leader] |= one->at <= writer->from;
    }
    if (count > SHOWN) {
        g_string_append_printf(writer->out, "changes   %u more, and then:\n%s",
                               count - SHOWN, lines->str);
    } else if (count > 0) {
        g_string_append_printf(writer->out, "changes   %s", lines->str + 10);
    }
}

/* Returns for how long, by look @at, the log has had more than @index. */
static SimTime
age_of(const Stall *stall, unsigned at, uint64_t index, bool committed)
{
    const StallLook *looks = stall->looks;
    unsigned first = at + 1;

    while (first > 0 && (committed ? looks[first - 1].commit
                                   : looks[first - 1].last) > index) {
        first--;
    }
    return first > at ? 0 : stall_time(stall, at) - stall_time(stall, first);
}

/* Writes the entry that has waited longest for its commit. */
static void
put_entry(Writer *writer)
{
    const Stall *stall = writer->stall;
    const StallLook *look = NULL;
    g_autofree char *label = NULL;
    SimTime longest = writer->patience / 2;

    for (unsigned i = writer->first; i < writer->end; i++) {
        SimTime age = age_of(stall, i, stall->looks[i].commit, false);

        look = age > longest ? &stall->looks[i] : look;
        longest = MAX(longest, age);
    }
    if (look == NULL || look->commit == 0) {
        return;
    }
    writer->entry_waits = true;
    label = g_strdup_printf("entry %" PRIu64, look->commit + 1);
    g_string_append_printf(writer->out,
                           "%-9s waits %.1f s for its commit and needs %u "
                           "voters; it is in the log of",
                           label, SECONDS(longest), quorum_of(writer, look));
    stall_text_hosts(stall, writer->out, &look->have);
    g_string_append_c(writer->out, '\n');
}

/* Finds the node that is furthest behind, unless it may be. */
static void
find_lagging(Writer *writer)
{
    const Stall *stall = writer->stall;
    const ClusterView *view = stall->view;
    SimTime longest = (writer->until - writer->from) / 2;

    for (NodeId id = 1; id <= view->node_count; id++) {
        SimTime age =
            age_of(stall, stall->look_count - 1, view->nodes[id].applied, true);

        if (g_str_equal(stall->violation->check, "caught-up")
                ? id == stall->violation->node
                : age > longest && (!stall->core || stall->core[id]) &&
                      (view->stated & STATEMENT_BIT(STATEMENT_APPLIED)) &&
                      cluster_view_replicates(view, id, MEMBERSHIP_NOW) &&
                      g_regex_match_simple("applied|converged",
                                           stall->violation->message, 0, 0)) {
            writer->lagging = id;
            longest = age;
        }
    }
}

/* Finds the wait that the violation names, or else the longest of its topic. */
static void
find_wait(Writer *writer)
{
    const RunViolation *violation = writer->stall->violation;
    unsigned best = 0;

    EACH (StallWait, wait, writer->stall->waits) {
        g_autofree char *label =
            g_strdup_printf("%s %" PRIu64 " ", wait->topic, wait->number);
        unsigned rank = wait->last - wait->first;

        rank += strstr(violation->message, label) ? STALL_LOOKS : 0;
        if (rank > best && (strstr(violation->message, wait->topic) ||
                            g_str_equal(violation->check, "drained") ||
                            g_str_equal(violation->check, "step-unfinished"))) {
            writer->wait = wait;
            best = rank;
        }
    }
}

static int
by_rank(const void *left, const void *right)
{
    const StallHold *one = *(StallHold *const *)left;
    const StallHold *other = *(StallHold *const *)right;
    /* The leader's delays have the same effect, so the strongest counts. */
    bool delays = one->what.kind <= WORLD_HOLD_LINK_LOSS &&
                  other->what.kind <= WORLD_HOLD_LINK_LOSS;

    return (int)(one->role - other->role)
               ?: (delays ? (int)(other->strength - one->strength) : 0)
               ?: (int)(one->what.kind - other->what.kind)
               ?: memcmp(&one->what, &other->what, sizeof one->what);
}

/* Writes @hold together with those of @holds that are like it, and unmarks
 * them all. */
static void
put_hold(const Writer *writer, const GPtrArray *holds, StallHold *hold)
{
    static const char *const verbs[] = {
        "inputs wait", "syncs and reads take", "take",      "are often lost",
        "are cut off", "is blocked",           "is paused", "is down"};
    const Stall *stall = writer->stall;
    WorldHoldKind kind = hold->what.kind;
    NodeId about = hold->about;
    unsigned first = writer->end, last = 0;
    GString *out = writer->out;
    NodeSet to = {0}, from = {0};
    SimTime most = 0;

    EACH (StallHold, one, holds) {
        if (one->role == 0 || one->about != about || one->what.kind != kind ||
            !g_str_equal(one->why, hold->why)) {
            continue;
        }
        one->role = 0;
        add_host(&to, one->what.host == about ? one->what.peer : 0);
        add_host(&from, one->what.host != about ? one->what.host : 0);
        for (unsigned i = writer->first; i < writer->end; i++) {
            most = MAX(most, one->amounts[i]);
            first = one->amounts[i] > 0 ? MIN(first, i) : first;
            last = one->amounts[i] > 0 ? MAX(last, i) : last;
        }
    }
    g_string_append_printf(out, "%-9s ", name_of(stall, about).text);
    if (hold->what.peer != 0) {
        bool both = memcmp(&to, &from, sizeof to) == 0;

        g_string_append(out, both                     ? "messages to and from"
                             : node_set_is_empty(&to) ? "messages from"
                                                      : "messages to");
        stall_text_hosts(stall, out, node_set_is_empty(&to) ? &from : &to);
        if (!both && !node_set_is_empty(&to) && !node_set_is_empty(&from)) {
            stall_text_hosts(stall, g_string_append(out, " and from"), &from);
        }
        g_string_append_c(out, ' ');
    }
    g_string_append(out, verbs[kind]);
    if (kind < WORLD_HOLD_LINK_LOSS) {
        g_string_append_printf(out, " up to %.3f s", SECONDS(most));
    }
    if ((last - first) * 4 < (writer->end - writer->first) * 3) {
        g_string_append_printf(out, " from %.1f s to %.1f s",
                               SECONDS(stall_time(stall, first + 1)),
                               SECONDS(stall_time(stall, last + 1)));
    }
    g_string_append_printf(out, ": %s\n",
                           hold->why[0] ? hold->why : "not because of a fault");
}

/* Writes the marked holds. Returns false if there are none. */
static bool
put_holds(const Writer *writer, RunStall *result)
{
    static const char *const roles[] = {
        NULL,         "the leader", "an asked node",
        "a follower", "a node",     "a client"};
    static const char *const kinds[] = {
        "'s inputs wait",  "'s disk is slow",
        "'s link is slow", "'s link loses messages",
        "'s link is cut",  " is blocked",
        " is paused",      " is down"};
    g_autoptr(GPtrArray) holds = g_ptr_array_new();
    unsigned count = 0;

    EACH (StallHold, hold, writer->stall->holds) {
        if (hold->role != 0) {
            g_ptr_array_add(holds, hold);
        }
    }
    g_ptr_array_sort(holds, by_rank);
    EACH (StallHold, hold, holds) {
        if (count == 0 && result != NULL) {
            g_snprintf(result->cause, sizeof result->cause, "%s%s%s%s",
                       writer->has_roles && !writer->leader ? "no leader: "
                                                            : "",
                       roles[hold->role], kinds[hold->what.kind],
                       hold->what.faults[0] ? "" : ", without a fault");
        }
        if (hold->role != 0 && count++ <= SHOWN) {
            put_hold(writer, holds, hold);
        }
    }
    return count > 0;
}

/* A lost message that was never repeated comes first, then the latest ones. */
static int
by_interest(const void *left, const void *right)
{
    const StallTalk *one = *(StallTalk *const *)left;
    const StallTalk *other = *(StallTalk *const *)right;

    return (other->drop && other->count <= 1) - (one->drop && one->count <= 1)
               ?: (other->at > one->at) - (other->at < one->at)
               ?: memcmp(one, other, offsetof(StallTalk, count));
}

/* Writes the last messages of @host with @peer. 0 stands for any host. */
static void
put_talks(const Writer *writer, NodeId host, NodeId peer)
{
    const Stall *stall = writer->stall;
    g_autoptr(GPtrArray) talks = g_ptr_array_new();

    EACH (StallTalk, talk, stall->talks) {
        NodeId other = talk->from == host ? talk->to : talk->from;

        if ((host == 0 || talk->from == host || talk->to == host) &&
            (peer == 0 || other == peer)) {
            g_ptr_array_add(talks, talk);
        }
    }
    g_ptr_array_sort(talks, by_interest);
    for (unsigned i = 0; i < MIN(talks->len, SHOWN); i++) {
        const StallTalk *talk = talks->pdata[i];
        g_autofree char *words = stall_text_message(talk);

        g_string_append_printf(
            writer->out,
            "%-9s %s to %s at %.3f s, of %" PRIu64 " in the period: %s",
            i == 0 ? "last sent" : "", name_of(stall, talk->from).text,
            name_of(stall, talk->to).text, SECONDS(talk->at), talk->count,
            words);
        if (talk->drop != NULL) {
            g_string_append_printf(writer->out, "; lost: %s",
                                   talk->why[0] ? talk->why : talk->drop);
        }
        g_string_append_c(writer->out, '\n');
    }
}

/* Nothing holds up those who are needed. Says what they do instead. */
static void
put_idle(const Writer *writer, RunStall *result)
{
    const Stall *stall = writer->stall;
    const StallRequest *request =
        writer->requests->len > 0 ? writer->requests->pdata[0] : NULL;
    NodeId leader = writer->leader, named = stall->violation->node;
    NodeId host = writer->lagging ?: (writer->wait ? writer->wait->node : 0)
                      ?: named    ?: (request ? request->target : 0)
                      ?: leader;
    g_autofree char *waits =
        writer->wait ? g_strdup_printf("a %s waits", writer->wait->topic)
                     : NULL;
    unsigned shown = 0;

    g_snprintf(result->cause, sizeof result->cause,
               "%s, and no fault is in the way",
               writer->has_roles && leader == 0 ? "no leader"
               : waits                          ? waits
               : writer->lagging                ? "a node lags"
               : writer->entry_waits            ? "an entry is not committed"
               : request == NULL                ? "nothing gets done"
               : request->reply != NULL         ? "requests are refused"
                                                : "requests get no answer");
    g_string_append_printf(
        writer->out,
        "%-9s no link, input queue, disk, pause or crash holds up %s\n",
        host ? name_of(stall, host).text : "nodes",
        !writer->has_roles ? host ? "this host" : "any of them"
        : leader == 0      ? "a majority"
        : host == leader   ? "this leader or its majority"
                           : "this host or its leader");
    EACH (StallHold, hold, stall->holds) {
        if (hold->what.kind >= WORLD_HOLD_PAUSED && hold->why[0] != '\0' &&
            (hold->what.kind != WORLD_HOLD_OTHER || host == 0 ||
             hold->what.host == host || hold->what.host == leader) &&
            strength_of(writer, hold, ANY_LEADER) >= STRONG_ALONE &&
            shown++ < 2) {
            g_string_append_printf(writer->out, "%-9s %s: %s\n",
                                   name_of(stall, hold->what.host).text,
                                   hold->what.kind == WORLD_HOLD_OTHER
                                       ? "runs, but has"
                                       : "is away, which should not matter",
                                   hold->why);
        }
    }
    put_talks(writer, host,
              host != leader && host <= stall->view->node_count && !request
                  ? leader ?: (named != host ? named : 0)
                  : 0);
}

/* Writes where scripts have stood still for most of the stall. */
static void
put_places(const Writer *writer)
{
    const Stall *stall = writer->stall;

    for (NodeId id = 1, shown = 0; id <= stall->host_count; id++) {
        const StallHost *host = &stall->hosts[id];

        if (host->place != NULL && writer->requests->len == 0 &&
            !writer->has_roles &&
            host->place_since < (writer->from + writer->until) / 2 &&
            shown++ < SHOWN) {
            g_string_append_printf(writer->out,
                                   "%-9s waits at %s since %.3f s\n",
                                   name_of(stall, id).text, host->place,
                                   SECONDS(host->place_since));
        }
    }
}

void
stall_text_write(Stall *stall, RunStall *result)
{
    g_autoptr(GString) out = g_string_new(NULL);
    g_autoptr(GPtrArray) requests = g_ptr_array_new();
    Writer writer = {stall, out, .end = stall->look_count, .requests = requests,
                     .patience = SIM_S};

    for (unsigned i = 0; i < stall->look_count; i++) {
        writer.has_roles |= stall->looks[i].leader != 0;
        if (stall_time(stall, i) < stall->metric_at &&
            i < STALL_LOOKS * 3 / 4) {
            writer.first = i;
        }
    }
    writer.has_roles |=
        (stall->view->stated & STATEMENT_BIT(STATEMENT_ROLE)) != 0;
    find_wait(&writer);
    if (writer.wait != NULL) {
        writer.first = writer.wait->first;
        writer.end = writer.wait->last + 1;
    }
    writer.from = stall_time(stall, writer.first);
    writer.until = stall_time(stall, writer.end);
    g_string_printf(out, "period    %.3f s to %.3f s\n", SECONDS(writer.from),
                    SECONDS(writer.until));
    find_lagging(&writer);
    if (writer.wait != NULL) {
        g_string_append_printf(out, "%s\n", writer.wait->line);
    } else if (writer.lagging != 0) {
        const ClusterNode *node = &stall->view->nodes[writer.lagging];

        g_string_append_printf(out,
                               "%-9s has %" PRIu64
                               " entries and has applied %" PRIu64
                               ", but %" PRIu64 " are committed\n",
                               name_of(stall, writer.lagging).text, node->last,
                               node->applied, stall->view->commit);
    } else {
        put_requests(&writer);
    }
    put_changes(&writer);
    put_entry(&writer);
    follow(&writer);
    if (!put_holds(&writer, result)) {
        put_idle(&writer, result);
    }
    put_places(&writer);
    while (out->len >= sizeof result->lines) {
        g_string_truncate(
            out, (gsize)(g_strrstr_len(out->str, (gssize)out->len - 1, "\n") +
                         1 - out->str));
    }
    g_strlcpy(result->lines, out->str, sizeof result->lines);
}
