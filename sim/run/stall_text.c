/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the lines of a stall: who waits, and what holds them up. If nothing
 * does, the program is to blame, and its last messages are shown instead. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/ports.h"
#include "sim/checks/core_quorum.h"
#include "sim/engine/tcp.h"
#include "sim/engine/world_visit.h"
#include "sim/protocols/commands/commands_companion.h"
#include "sim/trace/first_words.h"
#include "sim/capture/frames.h"

/* Each kind of line is shown at most this often. */
#define SHOWN 4u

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

Slice
stall_text_frame(const StallTalk *talk, const uint8_t *bytes)
{
    Slice last = slice_of(bytes, talk->size);

    if (talk->chunk != 0 &&
        trace_words_framing(talk->channel) == COMPANION_FRAMING_LENGTH) {
        (void)frames_whole(bytes, talk->size, keep_frame, &last);
    }
    return last;
}

/* Returns @words without bytes in hex, and without a word that is cut off:
 * mask.h would not recognise a secret in them. The caller owns the result. */
static char *
without_fragments(const char *words)
{
    static GRegex *regex;

    regex = regex
                ?: g_regex_new(
                       "(?<= bytes):( [0-9a-f]{2}\\b)+|(?<=0x)[0-9a-f]{17,}|[^ "
                       "\",]+(?=\"?\\.\\.\\.)",
                       G_REGEX_RAW, 0, NULL);
    return g_strchomp(
        g_regex_replace_literal(regex, words, -1, 0, "", 0, NULL));
}

char *
stall_text_message(const StallTalk *talk, const uint8_t *data)
{
    g_autoptr(GString) says = g_string_new(NULL);
    g_autoptr(GString) out = g_string_new(NULL);
    Slice bytes;
    bool reply = (talk->link & LINK_ACCEPTED) != 0;
    uint16_t source, target;

    if (talk->chunk == CHUNK_SYN || talk->chunk == CHUNK_RESET) {
        return g_strdup(talk->chunk == CHUNK_SYN ? "a request to connect"
                                                 : "a reset of the connection");
    }
    if (talk->words[0] != '\0') {
        return g_strdup(talk->words);
    }
    bytes = stall_text_frame(talk, data);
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

        g_string_append_printf(out, " %.120s%s", words + (*words == ' '),
                               strlen(words) > 120 ? "..." : "");
    }
    if (g_str_has_suffix(out->str, "...") && says->len == 0) {
        g_string_append_printf(out, " (%zu bytes)", talk->size);
    }
    return without_fragments(out->str);
}

char *
stall_text_talk(const Stall *stall, const StallTalk *talk)
{
    g_autofree char *words = stall_text_message(talk, talk->bytes);
    g_autofree char *count =
        g_strdup_printf(", the last of %" PRIu64, talk->count);

    return g_strdup_printf(
        "%s to %s at %.3f s%s: %s", name_of(stall, talk->from).text,
        name_of(stall, talk->to).text, SECONDS(talk->at),
        talk->count > 1 && stall->now >= stall_time(stall, STALL_LOOKS) ? count
                                                                        : "",
        words);
}

static void
put_target(const StallWriter *writer, const StallRequest *request)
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
put_failures(StallWriter *writer, const GPtrArray *requests, NodeId target)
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
    /* A few replies may be late ones to earlier requests. */
    replies = replies * 8 > all ? replies : 0;
    g_string_append_printf(
        writer->out, "%-9s %u%s", writer->typical ? "" : "requests", all,
        writer->stall->requests->len == STALL_REQUESTS ? " or more" : "");
    put_target(writer, last);
    for (unsigned i = 0, shown = 0; i <= CLIENT_INFO; i++) {
        if (counts[i] > 0) {
            g_string_append_printf(writer->out, "%c %u %s", shown++ ? ',' : ':',
                                   counts[i],
                                   i == 0 ? "open when the period ends"
                                   : i == CLIENT_FAIL ? "failed"
                                   : replies > 0 ? "with an unknown outcome"
                                                 : "without an answer");
        }
    }
    g_string_append_printf(writer->out, ", after up to %.3f s",
                           SECONDS(longest));
    if (replies > 0) {
        g_string_append_printf(
            writer->out, "; the node replied during %u of them, last with: %s",
            replies, last->reply);
    }
    g_string_append_c(writer->out, '\n');
    writer->replied |= writer->typical == NULL && replies * 2 > all;
    writer->typical = writer->typical ?: last;
}

/* Writes a line for each node at which many requests waited in vain. */
static void
put_requests(StallWriter *writer)
{
    Stall *stall = writer->stall;
    g_autoptr(GPtrArray) failed = g_ptr_array_new();
    g_autofree unsigned *counts = g_new0(unsigned, stall->host_count + 1);
    SimTime waited = 0, slowest = stall->slowest.ended - stall->slowest.began;
    SimTime long_wait = MIN(SIM_S, stall->until - stall->from) / 2;

    EACH (StallRequest, one, stall->requests) {
        /* A request that has only just begun tells nothing. */
        if (one->ended > stall->from && one->began < stall->until &&
            (one->outcome != 0 ||
             (!stall->slow && one->ended - one->began > long_wait))) {
            g_ptr_array_add(failed, one);
            counts[one->target]++;
            waited = MAX(waited, one->ended - one->began);
        }
    }
    if (stall->slow && (uint64_t)failed->len * 10 < stall->successes) {
        g_ptr_array_set_size(failed, 0);
        waited = 0;
    }
    writer->patience = CLAMP(MAX(waited, slowest) ?: SIM_S, SIM_MS, SIM_S);
    for (unsigned shown = 0; shown < SHOWN; shown++) {
        NodeId most = 0;

        for (NodeId id = 1; id <= stall->host_count; id++) {
            most = counts[id] > counts[most] ? id : most;
        }
        if (failed->len == 0 || counts[most] * 10 <= failed->len) {
            break;
        }
        put_failures(writer, failed, most);
        counts[most] = 0;
    }
    if (failed->len == 0 && slowest > 0) {
        g_string_append_printf(writer->out,
                               "requests  %" PRIu64
                               " succeeded; the slowest took %.3f s",
                               stall->successes, SECONDS(slowest));
        put_target(writer, &stall->slowest);
        g_string_append_c(writer->out, '\n');
        if (stall->refusal != NULL) {
            g_string_append_printf(writer->out, "refusals  %u, last with: %s\n",
                                   stall->refusals, stall->refusal);
        }
        g_ptr_array_add(writer->requests, &stall->slowest);
        writer->typical = &stall->slowest;
    }
}

/* Writes the last changes, back to those that held when the stall began. */
static void
put_changes(const StallWriter *writer)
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

    /* Another leader may have had another entry at this index. */
    while (first > 0 &&
           (committed ? looks[first - 1].commit > index
                      : looks[first - 1].last > index &&
                            looks[first - 1].leader == looks[at].leader)) {
        first--;
    }
    return first > at ? 0 : stall_time(stall, at) - stall_time(stall, first);
}

/* Writes the entry that has waited longest for its commit. */
static void
put_entry(StallWriter *writer)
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
    put_hosts(stall, g_string_append(writer->out, "; by then it has reached"),
              &look->have);
    g_string_append(writer->out,
                    !node_set_is_empty(&look->members.voters) &&
                            core_quorum_reached(&look->members, &look->have)
                        ? ", but the leader counts too few confirmations\n"
                        : "\n");
}

/* Finds the node that is furthest behind, unless it may be. */
static void
find_lagging(StallWriter *writer)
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

static bool
has_halted(const StallHold *hold)
{
    return hold->what.kind == WORLD_HOLD_DOWN && hold->what.faults[0] == 0 &&
           hold->why[0] != '\0';
}

/* Writes @hold together with those of @holds that are like it, and unmarks
 * them all. */
static void
put_hold(const StallWriter *writer, const GPtrArray *holds, StallHold *hold)
{
    static const char *const verbs[] = {
        "inputs wait",     "syncs and reads", "",
        " are often lost", " are cut off",    "is blocked",
        "is paused",       "is down",         "is no voter"};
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
            out, "messages to or from %s",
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
    }
    g_string_append(out, has_halted(hold) ? "has halted" : verbs[kind]);
    if (kind < WORLD_HOLD_LINK_LOSS) {
        /* A delay is foreseen from the length of a queue. */
        g_string_append_printf(out, "%s up to %.3f s",
                               kind == WORLD_HOLD_INPUTS ? ""
                               : most > stall->until - stall->from
                                   ? " would take"
                                   : " take",
                               SECONDS(most));
    }
    if ((last - first) * 4 < (stall->look_count) * 3) {
        g_string_append_printf(out, " from %.1f s to %.1f s",
                               SECONDS(stall_time(stall, first + 1)),
                               SECONDS(stall_time(stall, last + 1)));
    }
    if (hold->what.peer == 0 && !node_set_is_empty(&from)) {
        put_hosts(stall, g_string_append(out, " (also"), &from);
        g_string_append_c(out, ')');
    }
    g_string_append_printf(out, ": %s\n",
                           hold->why[0] ? hold->why : "not because of a fault");
}

/* Writes the marked holds. Returns the first one, or NULL. */
static const StallHold *
put_holds(const StallWriter *writer, RunStall *result)
{
    static const char *const roles[] = {
        NULL,         "the leader", "a node",  "a contacted server",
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
                writer->stall->has_roles && !writer->leader &&
                        (hold->role == ROLE_NODE || hold->role == ROLE_VOTER)
                    ? "no leader: "
                    : "",
                roles[hold->role],
                has_halted(hold) ? " has halted" : kinds[hold->what.kind],
                hold->why[0] ? "" : ", without a fault");
        }
        if (hold->role != 0 && count++ < SHOWN) {
            put_hold(writer, holds, hold);
        }
    }
    return count > 0 ? holds->pdata[0] : NULL;
}

/* Returns true if @talk has ended long ago: with a lost message or, if no host
 * is known to be needed, about when the progress ended. */
static bool
fell_silent(const StallWriter *writer, const StallTalk *talk)
{
    const Stall *stall = writer->stall;
    const StallRequest *request = writer->typical;
    bool owes = request != NULL && talk->from == request->target &&
                talk->to == request->client;

    return talk->at < (stall->from + stall->until) / 2 &&
           (writer->result->trial != STALL_UNTRIED
                ? owes ||
                      talk->at + SIM_S >= MIN(stall->from, stall->progress_at)
                : talk->drop != NULL &&
                      MAX(talk->from, talk->to) <= stall->scenario->node_count);
}

/* Returns true if @talk opens connections, and is old or followed by data. */
static bool
is_prelude(const Stall *stall, const StallTalk *talk)
{
    StallTalk key = {talk->from, talk->to, talk->channel, .chunk = CHUNK_DATA};
    const StallTalk *data = g_hash_table_lookup(stall->talk_of, &key);

    return talk->chunk == CHUNK_SYN &&
           (talk->at < stall->from || (data != NULL && data->at >= talk->at));
}

/* Returns true if node @id is down, and a majority has to do without it. */
static bool
is_gone(const StallWriter *writer, NodeId id)
{
    const ClusterView *view = writer->stall->view;

    return writer->stall->has_roles && id <= view->node_count &&
           !view->nodes[id].up;
}

static int
by_interest(const void *left, const void *right, void *writer)
{
    const StallTalk *one = *(StallTalk *const *)left;
    const StallTalk *other = *(StallTalk *const *)right;

    return fell_silent(writer, other) - fell_silent(writer, one)
               ?: (other->at > one->at) - (other->at < one->at)
               ?: memcmp(one, other, offsetof(StallTalk, count));
}

/* Writes what the processes of @id wait for. It must not be paused. */
static void
put_processes(const Stall *stall, GString *out, NodeId id)
{
    const Record *answer =
        world_visit_ask(engine_leave(stall->engine), id, stall->now);
    char words[200];

    for (unsigned i = 0, shown = 0; answer && i < answer->fx->count; i++) {
        const Effect *one = &answer->fx->items[i];

        if (one->kind == EFFECT_PROBE && one->probe.id == MAILBOX_PROBE_WAIT &&
            shown++ < 2) {
            commands_companion_copy(words, sizeof words, record_payload(one));
            g_string_append_printf(out, "%-9s %s\n", name_of(stall, id).text,
                                   words);
        }
    }
}

/* Writes the last messages of @host with @peer. 0 stands for any host. */
static void
put_talks(const StallWriter *writer, NodeId host, NodeId peer)
{
    const Stall *stall = writer->stall;
    g_autoptr(GPtrArray) talks = g_ptr_array_new();
    bool of_nodes =
        writer->stall->has_roles && (writer->entry || !writer->leader);
    unsigned limit = writer->result->trial == STALL_UNTRIED ? SHOWN : 2 * SHOWN;
    unsigned shown = 0;
    NodeSet quiet = {0};

    EACH (StallTalk, talk, stall->talks) {
        NodeId other = talk->from == host ? talk->to : talk->from;

        if ((host == 0 || talk->from == host || talk->to == host) &&
            (peer == 0 || other == peer) && !is_gone(writer, talk->from) &&
            !is_gone(writer, talk->to) && !is_prelude(stall, talk) &&
            !(of_nodes &&
              MAX(talk->from, talk->to) > stall->view->node_count)) {
            g_ptr_array_add(talks, talk);
        }
    }
    g_ptr_array_sort_with_data(talks, by_interest, (void *)writer);
    EACH (StallTalk, talk, talks) {
        bool silent = fell_silent(writer, talk);
        g_autofree char *line = NULL;

        if (shown >= (silent ? SHOWN : limit)) {
            continue;
        }
        add_host(&quiet, silent ? talk->from : 0);
        line = stall_text_talk(stall, talk);
        g_string_append_printf(writer->out, "%-9s %s%s%s%s\n",
                               shown++ ? "" : "last sent", line,
                               talk->drop ? "; lost: " : "",
                               !talk->drop    ? ""
                               : talk->why[0] ? talk->why
                                              : talk->drop,
                               silent ? "; nothing since" : "");
    }
    for (NodeId id = 0; (id = node_set_next(&quiet, id)) != 0;) {
        if (id <= stall->view->node_count && !stall->view->nodes[id].paused) {
            put_processes(stall, writer->out, id);
        }
    }
}

/* Writes what the voters are while none of them leads. */
static void
put_roles(const StallWriter *writer)
{
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    const Stall *stall = writer->stall;

    g_string_append(writer->out, "roles     when the period ends:");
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

/* Writes the faults that may have set off a mistake of @host. Returns true if
 * one of them slows the last leader, or only the program knows its effect. */
static bool
put_other_faults(const StallWriter *writer, NodeId host)
{
    unsigned shown = 0;
    bool found = false;

    EACH (StallHold, hold, writer->stall->holds) {
        const WorldHold *what = &hold->what;
        bool other = what->kind == WORLD_HOLD_OTHER;
        /* The queues of a slow node are empty once it has given way. */
        bool led = writer->leader == 0 && what->host == writer->stall->former &&
                   what->kind < WORLD_HOLD_LINK_LOSS && !found;

        if (what->faults[0] != 0 && (led || what->kind >= WORLD_HOLD_PAUSED) &&
            (!other || host == 0 || what->host == host ||
             what->host == writer->leader) &&
            (led ||
             stall_blame_strength(writer, hold, ANY_LEADER) >= STRONG_ALONE) &&
            shown++ < 2) {
            g_string_append_printf(writer->out, "besides   %s %s: %s\n",
                                   name_of(writer->stall, what->host).text,
                                   led     ? "led before"
                                   : other ? "runs"
                                           : "is away",
                                   hold->why);
            found |= other || led;
        }
    }
    return found;
}

/* Nothing holds up those who are needed. Says what they do instead. */
static void
put_idle(const StallWriter *writer, RunStall *result)
{
    const Stall *stall = writer->stall;
    const StallRequest *request = writer->typical;
    const StallWait *wait = stall->wait;
    NodeId leader = writer->leader, named = stall->violation->node;
    NodeId asked = request != NULL && !writer->entry ? request->target : 0;
    NodeId host = writer->lagging ?: (wait ? wait->node : 0) ?: named;
    bool leaderless = writer->stall->has_roles && leader == 0;
    g_autofree char *waits =
        g_strdup_printf("a %s waits", wait ? wait->topic : "");

    g_snprintf(result->cause, sizeof result->cause, "%s",
               leaderless             ? "no leader"
               : wait != NULL         ? waits
               : writer->lagging != 0 ? "a node lags"
               : writer->entry != NULL
                   ? stall->view->commit > writer->entry->commit + 1
                         ? "commits are slow"
                         : "an entry is not committed"
               : request == NULL            ? "work is left undone"
               : request == &stall->slowest ? "requests are slow or few"
               : writer->replied ? "requests fail although their node replies"
               : request->outcome == CLIENT_FAIL ? "requests fail"
                                                 : "requests get no answer");
    if (result->trial != STALL_UNTRIED) {
        g_strlcat(result->cause, ", even without faults", sizeof result->cause);
        put_talks(writer, 0, 0);
        return;
    }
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
    g_strlcat(result->cause,
              put_other_faults(writer, host)
                  ? ", perhaps as a side effect of a fault"
                  : ", and no fault is in the way",
              sizeof result->cause);
    if (leader == 0 || host != leader || request != NULL ||
        writer->entry != NULL) {
        put_talks(writer, host,
                  host != leader && host <= stall->view->node_count &&
                          request == NULL
                      ? leader ?: (named != host ? named : 0)
                      : 0);
    }
}

/* Writes what the runs without some faults have shown. */
static void
put_trial(const StallWriter *writer)
{
    const Stall *stall = writer->stall;
    const RunStall *known = stall->known;

    for (unsigned i = 0; known->trial == STALL_NEEDS && i < known->needed_count;
         i++) {
        const StallFault *fault = &stall->faults[i];
        g_autofree char *text = world_holds_text(
            stall->world, &(WorldHold){.faults = {known->needed[i]}});

        if (fault->kind == FAULT_NONE) {
            continue;
        }
        g_string_append_printf(writer->out, "needs     %s, at %.3f s", text,
                               SECONDS(fault->began));
        if (fault->ended > fault->began) {
            g_string_append_printf(writer->out,
                                   fault->ended == SIM_NEVER
                                       ? "; it still lasts"
                                       : "; it ends at %.3f s",
                                   SECONDS(fault->ended));
        }
        g_string_append_c(writer->out, '\n');
        for (unsigned k = 0;
             k < G_N_ELEMENTS(fault->lost) && fault->lost[k] != NULL &&
             stall_blame_outlasts(stall);
             k++) {
            g_string_append_printf(writer->out, "%10sit loses: %s\n", "",
                                   fault->lost[k]);
        }
    }
    if (known->tested[0] != '\0') {
        g_string_append_printf(writer->out, "tested    %s\n", known->tested);
    }
}

/* Writes where scripts have stood still for most of the stall. */
static void
put_places(const StallWriter *writer)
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
    StallWriter writer = {stall, out, .patience = SIM_S, .requests = requests,
                          .result = result};
    const StallHold *held;
    SimTime from = stall->from;

    /* The stall cannot begin before a fault that it needs. */
    if (stall->known->trial == STALL_NEEDS && stall->known->needed_count == 1 &&
        stall->faults[0].began < stall->until) {
        from = MAX(from, stall->faults[0].began);
    }
    g_string_printf(out, "period    %.3f s to %.3f s\n", SECONDS(from),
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
    } else if (!stall->named) {
        put_requests(&writer);
    }
    put_changes(&writer);
    put_entry(&writer);
    stall_blame_holds(&writer);
    held = put_holds(&writer, result);
    put_trial(&writer);
    if (held == NULL) {
        put_idle(&writer, result);
    } else if (held->why[0] == '\0') {
        /* The program itself fills this queue. */
        put_talks(&writer, held->what.host, held->what.peer);
    }
    if (result->trial == STALL_UNCLEAR ||
        (result->trial == STALL_NEEDS && !held)) {
        g_strlcpy(
            result->cause,
            result->trial == STALL_UNCLEAR
                ? "unclear: several faults may take part"
            : stall_blame_outlasts(stall)
                ? "a fault is over, but the program does not recover in time"
                : "a fault hinders the program",
            sizeof result->cause);
    }
    if (!stall->has_roles && writer.typical == NULL) {
        put_places(&writer);
    }
    g_strlcpy(result->lines, out->str, sizeof result->lines);
    strrchr(result->lines, '\n')[1] = '\0';
}
