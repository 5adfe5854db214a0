/* SPDX-License-Identifier: Apache-2.0 */
/* Follows a stall from those who wait to those whom they need, and says what
 * holds these up. A fault elsewhere is left out. If nothing holds them up, the
 * program is to blame, and its last messages are shown instead. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/ports.h"
#include "sim/engine/tcp.h"
#include "sim/trace/first_words.h"
#include "sim/capture/frames.h"

/* A hold matters if it takes this many percent of the time that a request
 * waits. Without a fault behind it, it must take more. */
#define STRONG       15u
#define STRONG_ALONE 50u
/* Each kind of line is shown at most this often. */
#define SHOWN      4u
#define ANY_LEADER UINT32_MAX

/* The places of a host in a stall. The first with a hold names the cause. */
enum {
    ROLE_LEADER = 1,
    ROLE_VOTER,
    ROLE_ASKED,
    ROLE_FOLLOWER,
    ROLE_NODE,
    ROLE_CLIENT
};

typedef struct Writer {
    Stall *stall;
    GString *out;
    SimTime patience;            /* a delay of this length is a full stop */
    GPtrArray *requests;         /* StallRequest: those that the lines count */
    const StallRequest *typical; /* of the first such line, or NULL */
    const StallLook *entry;      /* when an entry has waited longest, or NULL */
    NodeId lagging;              /* or 0 */
    NodeId leader;               /* at most looks, or 0 */
    bool has_roles;
} Writer;

/* NOLINTBEGIN(bugprone-macro-parentheses) */
#define EACH(type, item, array)                                                \
    for (__typeof__(type) *item, **item##_at = (void *)(array)->pdata;         \
         (array)->len > 0 &&                                                   \
         (void **)item##_at != (array)->pdata + (array)->len &&                \
         ((item) = *item##_at);                                                \
         item##_at++)
/* NOLINTEND(bugprone-macro-parentheses) */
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

static void
put_hosts(const Stall *stall, GString *out, const NodeSet *set)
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

static void
keep_frame(void *last, const uint8_t *bytes, size_t size)
{
    *(Slice *)last = slice_of(bytes, size);
}

char *
stall_text_message(const StallTalk *talk)
{
    g_autoptr(GString) says = g_string_new(NULL);
    GString *out;
    Slice bytes = slice_of(talk->bytes->data, talk->bytes->len);
    bool reply = (talk->link & LINK_ACCEPTED) != 0;
    uint16_t source, target;

    if (talk->chunk == CHUNK_SYN || talk->chunk == CHUNK_RESET) {
        return g_strdup(talk->chunk == CHUNK_SYN ? "a request to connect"
                                                 : "a reset of the connection");
    }
    if (talk->chunk != 0 &&
        trace_words_framing(talk->channel) == COMPANION_FRAMING_LENGTH) {
        (void)frames_whole(bytes.data, bytes.size, keep_frame, &bytes);
    }
    out = g_string_new(NULL);
    (void)ports_take_udp(talk->channel, &bytes, &source, &target);
    if (talk->chunk == 0 || !first_words(out, bytes, reply)) {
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
    return g_strchomp(g_string_free(out, FALSE));
}

/* Returns how many percent of the time @hold takes while @leader leads. */
static unsigned
strength_of(const Writer *writer, const StallHold *hold, NodeId leader)
{
    SimTime full =
        hold->what.kind < WORLD_HOLD_LINK_LOSS ? writer->patience : SIM_S;
    uint64_t sum = 0, count = 0;

    for (unsigned i = 0; i < writer->stall->look_count; i++) {
        if (leader == ANY_LEADER || writer->stall->looks[i].leader == leader) {
            sum += MIN(hold->amounts[i], full) * 100 / full;
            count++;
        }
    }
    return (unsigned)(sum / MAX(count, 1));
}

/* Returns true if @host is held up under the leader that is looked at; if @peer
 * is not 0, its link to that host in either direction. With a @role, marks
 * these holds. */
static bool
blame(const Writer *writer, NodeId host, NodeId peer, unsigned role)
{
    bool found = false;

    EACH (StallHold, hold, writer->stall->holds) {
        const WorldHold *what = &hold->what;
        bool removed = what->kind == WORLD_HOLD_REMOVED;
        unsigned place = removed && role != 0 ? ROLE_VOTER : role;

        if (hold->now < (hold->why[0] != 0 ? STRONG : STRONG_ALONE) ||
            what->kind == WORLD_HOLD_OTHER ||
            (removed && role == ROLE_LEADER) ||
            !((what->host == host && what->peer == peer) ||
              (what->host == peer && what->peer == host))) {
            continue;
        }
        found = true;
        if (place != 0 && (hold->role == 0 || place < hold->role)) {
            hold->about = host;
            hold->role = place;
            hold->strength = hold->now;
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
            !blame(writer, id, 0, 0) &&
            (id == hub || !blame(writer, id, hub, 0))) {
            add_host(&able, id);
        }
    }
    return able;
}

/* Returns true if the voters @able are a majority, also of the old voters. */
static bool
decide(const Stall *stall, const StallLook *look, const NodeSet *able)
{
    const NodeSet *now = &look->members.voters,
                  *old = &look->members.old_voters;

    return node_set_is_empty(now)
               ? node_set_count(able) * 2 >
                     MIN(stall->view->node_count, NODE_SET_MAX)
               : node_set_common(able, now) * 2 > node_set_count(now) &&
                     (node_set_is_empty(old) ||
                      node_set_common(able, old) * 2 > node_set_count(old));
}

/* Blames the leader of @look, and the other nodes unless a majority is free. */
static void
blame_quorum(const Writer *writer, const StallLook *look)
{
    const Stall *stall = writer->stall;
    NodeId leader = look->leader,
           count = MIN(stall->view->node_count, NODE_SET_MAX);
    unsigned role = leader != 0 ? ROLE_FOLLOWER : ROLE_NODE, voters = 0,
             cut = 0;

    for (NodeId id = 1; id <= count; id++) {
        if (leader == 0 || id == leader) {
            NodeSet able = free_voters(writer, look, id);

            blame(writer, leader, 0, ROLE_LEADER);
            if (decide(stall, look, &able) &&
                (leader != 0 || node_set_has(&able, id))) {
                return;
            }
        } else if (stall_votes(stall, &look->members, id) &&
                   !blame(writer, id, 0, 0)) {
            voters++;
            cut += blame(writer, id, leader, 0);
        }
    }
    for (NodeId id = 1; id <= count; id++) {
        bool votes = stall_votes(stall, &look->members, id);

        if (id == leader ||
            (!votes && ((stall->core && !stall->core[id]) ||
                        (cut > 0 && cut == voters && voters > 1))) ||
            blame(writer, id, 0, role) || !votes) {
            continue;
        }
        if (leader != 0) {
            blame(writer, leader, id, cut == voters ? ROLE_LEADER : role);
        }
        for (NodeId peer = id + 1; leader == 0 && peer <= count; peer++) {
            blame(writer, id, peer, role);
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

        blame(writer, low, 0, ROLE_NODE);
        blame(writer, talk->to, 0, talk->to <= nodes ? ROLE_NODE : ROLE_CLIENT);
        if (talk->at >= writer->stall->from || talk->drop != NULL) {
            blame(writer, low, talk->from + talk->to - low, ROLE_NODE);
        }
    }
}

static NodeId
leader_at(const Stall *stall, SimTime at)
{
    SimTime step = stall_time(stall, 1) - stall->from;

    return stall
        ->looks[MIN((at - MIN(at, stall->from)) / step, stall->look_count - 1)]
        .leader;
}

/* Blames what those who wait need while the leader of @look leads. */
static void
blame_needs(const Writer *writer, const StallLook *look)
{
    const Stall *stall = writer->stall;
    NodeId leader = look->leader, named = stall->violation->node;
    NodeId subjects[] = {writer->lagging, stall->wait ? stall->wait->node : 0,
                         named};
    bool leaderless = writer->has_roles && leader == 0;
    bool needs_all =
        (writer->entry != NULL && writer->entry->leader == leader) ||
        (writer->typical == NULL && writer->lagging == 0);

    EACH (StallRequest, request, writer->requests) {
        NodeId to = request->target;
        bool held;

        if (leader_at(stall, (request->began + request->ended) / 2) != leader) {
            continue;
        }
        held = blame(writer, request->client, 0, ROLE_CLIENT);
        if (to != 0) {
            held |= blame(writer, request->client, to, ROLE_CLIENT);
        }
        if (to != 0 && to != leader) {
            held |= blame(writer, to, 0, leaderless ? ROLE_NODE : ROLE_ASKED) ||
                    (leader != 0 && blame(writer, to, leader, ROLE_ASKED));
        }
        needs_all |= !held || leaderless;
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(subjects); i++) {
        NodeId id = subjects[i], other = leader ?: named;

        if (id != 0 && id != leader && !blame(writer, id, 0, ROLE_NODE) &&
            other != 0) {
            blame(writer, id, other, ROLE_NODE);
            blame(writer, other, 0, leader ? ROLE_LEADER : ROLE_NODE);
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

        for (unsigned i = 0; i < writer->stall->look_count; i++) {
            count += looks[i].leader == id;
        }
        for (unsigned i = 0, n = 0; n <= count / 2 && count; i++) {
            n += looks[middle = i].leader == id;
        }
        if (count * 5 >= writer->stall->look_count) {
            EACH (StallHold, hold, writer->stall->holds) {
                hold->now = strength_of(writer, hold, id);
            }
            blame_needs(writer, &looks[middle]);
        }
        writer->leader = count > most ? id : writer->leader;
        most = MAX(most, count);
    }
}

static void
put_target(const Writer *writer, const StallRequest *request)
{
    const Stall *stall = writer->stall;
    NodeId to = request->target;
    unsigned leads = 0;

    for (unsigned i = 0; i < stall->look_count; i++) {
        leads += stall->looks[i].leader == to;
    }
    g_string_append_printf(
        writer->out, " at %s%s%s", to ? name_of(stall, to).text : "no node",
        to == 0 || leads == 0                   ? ""
        : leads * 10 >= (stall->look_count) * 9 ? ", the leader"
                                                : ", a leader at times",
        to && stall->core && !stall->core[to] ? ", outside the core" : "");
}

/* Writes a line about the @requests that waited at @target. */
static void
put_failures(Writer *writer, const GPtrArray *requests, NodeId target)
{
    unsigned counts[CLIENT_INFO + 1] = {0}, all = 0, replies = 0;
    StallRequest *last = NULL;
    SimTime longest = 0;

    EACH (StallRequest, one, requests) {
        if (one->target == target) {
            counts[MIN(one->outcome, CLIENT_INFO)]++;
            all++;
            replies += one->reply != NULL;
            last = one->reply != NULL || replies == 0 ? one : last;
            longest = MAX(longest, one->ended - one->began);
            g_ptr_array_add(writer->requests, one);
        }
    }
    g_assert(last != NULL);
    g_string_append_printf(writer->out, "%-9s %u",
                           writer->typical ? "" : "requests", all);
    put_target(writer, last);
    for (unsigned i = 0, shown = 0; i <= CLIENT_INFO; i++) {
        if (counts[i] > 0) {
            g_string_append_printf(writer->out, "%c %u %s", shown++ ? ',' : ':',
                                   counts[i],
                                   i == 0             ? "still open"
                                   : i == CLIENT_FAIL ? "failed"
                                                      : "without an answer");
        }
    }
    g_string_append_printf(writer->out, ", after up to %.3f s",
                           SECONDS(longest));
    if (replies > 0) {
        g_string_append_printf(writer->out, "; %u heard from it, the last: %s",
                               replies, last->reply);
    }
    g_string_append_c(writer->out, '\n');
    writer->typical = writer->typical ?: last;
}

/* Writes a line for each node at which many requests waited in vain. */
static void
put_requests(Writer *writer)
{
    Stall *stall = writer->stall;
    g_autoptr(GPtrArray) failed = g_ptr_array_new();
    g_autofree unsigned *counts = g_new0(unsigned, stall->host_count + 1);
    SimTime waited = 0, slowest = stall->slowest.ended - stall->slowest.began;
    SimTime long_wait = MIN(SIM_S, stall->until - stall->from) / 2;

    EACH (StallRequest, one, stall->requests) {
        /* A request that has only just begun tells nothing. */
        if (one->ended > stall->from && one->began < stall->until &&
            (one->outcome != 0 || one->ended - one->began > long_wait)) {
            g_ptr_array_add(failed, one);
            counts[one->target]++;
            waited = MAX(waited, one->ended - one->began);
        }
    }
    writer->patience = CLAMP(MAX(waited, slowest) ?: SIM_S, SIM_MS, SIM_S);
    for (unsigned shown = 0; shown < SHOWN; shown++) {
        NodeId most = 0;

        for (NodeId id = 1; id <= stall->host_count; id++) {
            most = counts[id] > counts[most] ? id : most;
        }
        if (counts[most] * 10 <= failed->len) {
            break;
        }
        put_failures(writer, failed, most);
        counts[most] = 0;
    }
    if (failed->len == 0 && slowest > 0) {
        g_string_append_printf(
            writer->out,
            "requests  %" PRIu64
            " succeeded, none failed; the slowest took %.3f s",
            stall->successes, SECONDS(slowest));
        put_target(writer, &stall->slowest);
        g_string_append_c(writer->out, '\n');
        g_ptr_array_add(writer->requests, &stall->slowest);
        writer->typical = &stall->slowest;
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

        if (one->at <= writer->stall->until && !done[one->of_leader] &&
            count++ < SHOWN) {
            g_autofree char *line = g_strdup_printf("%10s%s\n", "", one->text);

            g_string_prepend(lines, line);
        }
        done[one->of_leader] |= one->at <= writer->stall->from;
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

    for (unsigned i = 0; i < stall->look_count; i++) {
        SimTime age = age_of(stall, i, stall->looks[i].commit, false);

        look = age > longest ? &stall->looks[i] : look;
        longest = MAX(longest, age);
    }
    if (look == NULL || look->commit == 0) {
        return;
    }
    writer->entry = look;
    label = g_strdup_printf("entry %" PRIu64, look->commit + 1);
    g_string_append_printf(writer->out, "%-9s waits %.1f s for a majority%s",
                           label, SECONDS(longest),
                           node_set_is_empty(&look->members.voters) ? ""
                                                                    : " of");
    put_hosts(stall, writer->out, &look->members.voters);
    if (!node_set_is_empty(&look->members.old_voters)) {
        put_hosts(stall, g_string_append(writer->out, " and of"),
                  &look->members.old_voters);
    }
    put_hosts(stall, g_string_append(writer->out, "; it is in the log of"),
              &look->have);
    g_string_append_c(writer->out, '\n');
}

/* Finds the node that is furthest behind, unless it may be. */
static void
find_lagging(Writer *writer)
{
    const Stall *stall = writer->stall;
    const ClusterView *view = stall->view;
    SimTime longest = (stall->until - stall->from) / 2;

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
        "are cut off", "is blocked",           "is paused", "is down",
        "is no voter"};
    const Stall *stall = writer->stall;
    WorldHoldKind kind = hold->what.kind;
    NodeId about = hold->about;
    unsigned role = hold->role;
    unsigned first = stall->look_count, last = 0;
    GString *out = writer->out;
    NodeSet to = {0}, from = {0};
    SimTime most = 0;

    EACH (StallHold, one, holds) {
        if (one->role == 0 ||
            (one->what.peer != 0 ? one->about != about : one->role != role) ||
            one->what.kind != kind || !g_str_equal(one->why, hold->why)) {
            continue;
        }
        one->role = 0;
        add_host(&to, one->what.host == about ? one->what.peer : 0);
        add_host(&from, one->what.host != about ? one->what.host : 0);
        for (unsigned i = 0; i < stall->look_count; i++) {
            most = MAX(most, one->amounts[i]);
            first = one->amounts[i] > 0 ? MIN(first, i) : first;
            last = one->amounts[i] > 0 ? MAX(last, i) : last;
        }
    }
    g_string_append_printf(out, "%-9s ", name_of(stall, about).text);
    if (hold->what.peer != 0 && node_set_is_empty(&to) &&
        node_set_is_empty(&from)) {
        /* A NodeSet has no room for its peers. */
        g_string_append_printf(
            out, "messages to or from %s ",
            name_of(stall, hold->what.host + hold->what.peer - about).text);
    } else if (hold->what.peer != 0) {
        bool both = memcmp(&to, &from, sizeof to) == 0;

        g_string_append(out, both                     ? "messages to and from"
                             : node_set_is_empty(&to) ? "messages from"
                                                      : "messages to");
        put_hosts(stall, out, node_set_is_empty(&to) ? &from : &to);
        if (!both && !node_set_is_empty(&to) && !node_set_is_empty(&from)) {
            put_hosts(stall, g_string_append(out, " and from"), &from);
        }
        g_string_append_c(out, ' ');
    }
    g_string_append(out, verbs[kind]);
    if (kind < WORLD_HOLD_LINK_LOSS) {
        g_string_append_printf(out, " up to %.3f s", SECONDS(most));
    }
    if ((last - first) * 4 < (stall->look_count) * 3) {
        g_string_append_printf(out, " from %.1f s to %.1f s",
                               SECONDS(stall_time(stall, first + 1)),
                               SECONDS(stall_time(stall, last + 1)));
    }
    if (hold->what.peer == 0 && !node_set_is_empty(&from)) {
        put_hosts(stall, g_string_append(out, ", like"), &from);
    }
    g_string_append_printf(out, ": %s\n",
                           hold->why[0] ? hold->why : "not because of a fault");
}

/* Writes the marked holds. Returns false if there are none. */
static bool
put_holds(const Writer *writer, RunStall *result)
{
    static const char *const roles[] = {
        NULL,         "the leader", "a node",  "the clients' node",
        "a follower", "a node",     "a client"};
    static const char *const kinds[] = {"'s inputs wait",
                                        "'s disk is slow",
                                        "'s link is slow",
                                        "'s link loses messages",
                                        "'s link is cut",
                                        " is blocked",
                                        " is paused",
                                        " is down",
                                        " was removed from the voters"};
    g_autoptr(GPtrArray) holds = g_ptr_array_new();
    unsigned count = 0;

    EACH (StallHold, hold, writer->stall->holds) {
        if (hold->role != 0) {
            g_ptr_array_add(holds, hold);
        }
    }
    g_ptr_array_sort(holds, by_rank);
    EACH (StallHold, hold, holds) {
        if (count == 0) {
            g_snprintf(
                result->cause, sizeof result->cause, "%s%s%s%s",
                writer->has_roles && !writer->leader &&
                        (hold->role == ROLE_NODE || hold->role == ROLE_VOTER)
                    ? "no leader: "
                    : "",
                roles[hold->role], kinds[hold->what.kind],
                hold->what.faults[0] || hold->what.kind == WORLD_HOLD_REMOVED
                    ? ""
                : hold->what.kind == WORLD_HOLD_DOWN ? ", by its own doing"
                                                     : ", without a fault");
        }
        if (hold->role != 0 && count++ <= SHOWN) {
            put_hold(writer, holds, hold);
        }
    }
    return count > 0;
}

/* Returns true if the last message of @talk was lost long ago. */
static bool
is_given_up(const Writer *writer, const StallTalk *talk)
{
    const Stall *stall = writer->stall;

    return talk->drop != NULL && talk->at < (stall->from + stall->until) / 2 &&
           (!writer->has_roles ||
            MAX(talk->from, talk->to) <= stall->scenario->node_count);
}

/* Returns true if node @id is down, and a majority has to do without it. */
static bool
is_gone(const Writer *writer, NodeId id)
{
    const ClusterView *view = writer->stall->view;

    return writer->has_roles && id <= view->node_count && !view->nodes[id].up;
}

static int
by_interest(const void *left, const void *right, void *writer)
{
    const StallTalk *one = *(StallTalk *const *)left;
    const StallTalk *other = *(StallTalk *const *)right;

    return is_given_up(writer, other) - is_given_up(writer, one)
               ?: (other->at > one->at) - (other->at < one->at)
               ?: memcmp(one, other, offsetof(StallTalk, count));
}

/* Writes the last messages of @host with @peer. 0 stands for any host. Returns
 * true if nothing was sent after one that was lost. */
static bool
put_talks(const Writer *writer, NodeId host, NodeId peer)
{
    const Stall *stall = writer->stall;
    g_autoptr(GPtrArray) talks = g_ptr_array_new();
    bool of_nodes = writer->has_roles && (writer->entry || !writer->leader);
    const StallTalk *first;

    EACH (StallTalk, talk, stall->talks) {
        NodeId other = talk->from == host ? talk->to : talk->from;

        if ((host == 0 || talk->from == host || talk->to == host) &&
            (peer == 0 || other == peer) && !is_gone(writer, talk->from) &&
            !is_gone(writer, talk->to) &&
            (talk->chunk != CHUNK_SYN || talk->at >= stall->from) &&
            !(of_nodes &&
              MAX(talk->from, talk->to) > stall->view->node_count)) {
            g_ptr_array_add(talks, talk);
        }
    }
    g_ptr_array_sort_with_data(talks, by_interest, (void *)writer);
    for (unsigned i = 0; i < MIN(talks->len, SHOWN); i++) {
        const StallTalk *talk = talks->pdata[i];
        g_autofree char *words = stall_text_message(talk);

        g_string_append_printf(
            writer->out, "%-9s %s to %s at %.3f s", i == 0 ? "last sent" : "",
            name_of(stall, talk->from).text, name_of(stall, talk->to).text,
            SECONDS(talk->at));
        if (talk->count > 1) {
            g_string_append_printf(writer->out, ", the last of %" PRIu64,
                                   talk->count);
        }
        g_string_append_printf(writer->out, ": %s%s%s\n", words,
                               talk->drop ? "; lost: " : "",
                               !talk->drop    ? ""
                               : talk->why[0] ? talk->why
                                              : talk->drop);
    }
    first = talks->len > 0 ? talks->pdata[0] : NULL;
    return first != NULL && is_given_up(writer, first) && !writer->has_roles;
}

/* Writes what the voters are while none of them leads. */
static void
put_roles(const Writer *writer)
{
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    const Stall *stall = writer->stall;

    g_string_append(writer->out, "roles    ");
    for (NodeId id = 1; id <= MIN(stall->view->node_count, 7); id++) {
        const ClusterNode *node = &stall->view->nodes[id];

        g_string_append_printf(writer->out, "%s n%u ", id > 1 ? ";" : "", id);
        g_string_append_printf(
            writer->out,
            !node->up ? "is down"
                      : "%s%s of term %" PRIu64 " with %" PRIu64 " entries",
            stall_votes(stall, &stall->view->members.nodes[id].latest, id)
                ? ""
                : "(no voter by its own log) ",
            roles[node->role % 4], node->term, node->last);
    }
    g_string_append_c(writer->out, '\n');
}

/* Writes the faults that may have set off a mistake of @host. */
static void
put_other_faults(const Writer *writer, NodeId host)
{
    unsigned shown = 0;

    EACH (StallHold, hold, writer->stall->holds) {
        const WorldHold *what = &hold->what;
        bool other = what->kind == WORLD_HOLD_OTHER;

        if (what->kind >= WORLD_HOLD_PAUSED && what->faults[0] != 0 &&
            (!other || host == 0 || what->host == host ||
             what->host == writer->leader) &&
            strength_of(writer, hold, ANY_LEADER) >= STRONG_ALONE &&
            shown++ < 2) {
            g_string_append_printf(writer->out, "besides   %s %s: %s\n",
                                   name_of(writer->stall, what->host).text,
                                   other ? "runs" : "is away", hold->why);
        }
    }
}

/* Nothing holds up those who are needed. Says what they do instead. */
static void
put_idle(const Writer *writer, RunStall *result)
{
    const Stall *stall = writer->stall;
    const StallRequest *request = writer->typical;
    const StallWait *wait = stall->wait;
    NodeId leader = writer->leader, named = stall->violation->node;
    NodeId asked = request != NULL && !writer->entry ? request->target : 0;
    NodeId host = writer->lagging ?: (wait ? wait->node : 0) ?: named;
    bool leaderless = writer->has_roles && leader == 0, lost = false;
    g_autofree char *waits =
        g_strdup_printf("a %s waits", wait ? wait->topic : "");

    host = leaderless ? 0 : (host ?: asked ?: leader);
    if (leaderless) {
        put_roles(writer);
    }
    g_string_append_printf(
        writer->out,
        "%-9s no link, input queue, disk, pause or crash holds up %s\n",
        host != 0 ? name_of(stall, host).text : "hosts",
        leaderless                    ? "a majority"
        : host == 0                   ? "those that are needed"
        : leader == 0                 ? "this host"
        : host != leader              ? "this host or its leader"
        : stall->view->node_count > 1 ? "this leader or its majority"
                                      : "this node");
    put_other_faults(writer, host);
    if (leader == 0 || host != leader || request != NULL ||
        writer->entry != NULL) {
        lost = put_talks(writer, host,
                         host != leader && host <= stall->view->node_count &&
                                 request == NULL
                             ? leader ?: (named != host ? named : 0)
                             : 0);
    }
    g_snprintf(result->cause, sizeof result->cause,
               "%s, and no fault is in the way",
               leaderless              ? "no leader"
               : wait != NULL          ? waits
               : writer->lagging != 0  ? "a node lags"
               : writer->entry != NULL ? "an entry is not committed"
               : request == NULL ? lost ? "a lost message is not sent again"
                                        : "work is left undone"
               : request == &stall->slowest ? "requests are slow or few"
               : request->reply != NULL     ? "requests are refused"
                                            : "requests get no answer");
}

/* Writes where scripts have stood still for most of the stall. */
static void
put_places(const Writer *writer)
{
    const Stall *stall = writer->stall;

    for (NodeId id = 1, shown = 0; id <= stall->host_count; id++) {
        const StallHost *host = &stall->hosts[id];

        if (host->place != NULL &&
            host->place_since < (stall->from + stall->until) / 2 &&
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
    Writer writer = {stall, out, .patience = SIM_S, .requests = requests,
                     .has_roles = world_leader(stall->world) != 0 ||
                                  (stall->view->stated &
                                   STATEMENT_BIT(STATEMENT_ROLE)) != 0};

    g_string_printf(out, "period    %.3f s to %.3f s\n", SECONDS(stall->from),
                    SECONDS(stall->until));
    find_lagging(&writer);
    if (stall->wait != NULL) {
        g_string_append_printf(out, "%s\n", stall->wait->line);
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
    if (!writer.has_roles && writer.typical == NULL) {
        put_places(&writer);
    }
    g_strlcpy(result->lines, out->str, sizeof result->lines);
    strrchr(result->lines, '\n')[1] = '\0';
}
