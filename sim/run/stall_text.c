/* SPDX-License-Identifier: Apache-2.0 */
/* Writes what holds up those who wait in a stall, and names its cause. If
 * nothing does, the program is to blame, and its last messages are shown. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "sim/companion/trace_words.h"

StallName
stall_name(const Stall *stall, NodeId id)
{
    const Scenario *scenario = stall->scenario;
    StallName name;

    g_snprintf(
        name.text, sizeof name.text, "%c%u%s",
        id <= scenario->node_count ? 'n' : 'c', id,
        trace_words_member(
            (TraceGroups){scenario->hosts, scenario->host_group_count}, id));
    return name;
}

void
stall_put_hosts(const Stall *stall, GString *out, const NodeSet *set)
{
    unsigned count = 0;

    for (NodeId id = 0; (id = node_set_next(set, id)) != 0 && count++ < 8;) {
        g_string_append_printf(out, " %s", stall_name(stall, id).text);
    }
    g_string_append(out, count > 8 ? " ..." : "");
}

void
stall_add_host(NodeSet *set, NodeId id)
{
    if (id >= 1 && id <= NODE_SET_MAX) {
        node_set_add(set, id);
    }
}

static int
by_rank(const void *left, const void *right)
{
    const StallHold *one = *(StallHold *const *)left;
    const StallHold *other = *(StallHold *const *)right;
    /* Among delays, and among full stops, the strongest counts. */
    bool alike = (one->what.kind <= WORLD_HOLD_LINK_LOSS) ==
                 (other->what.kind <= WORLD_HOLD_LINK_LOSS);

    return (int)(one->role - other->role)
               ?: (alike ? (int)(other->strength - one->strength) : 0)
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
        stall_add_host(&to, one->what.host == about ? one->what.peer : 0);
        stall_add_host(&from, one->what.host != about ? one->what.host : 0);
        for (unsigned i = 0; i < stall->look_count; i++) {
            most = MAX(most, one->amounts[i]);
            first = one->amounts[i] > 0 ? MIN(first, i) : first;
            last = one->amounts[i] > 0 ? MAX(last, i) : last;
        }
    }
    g_string_append_printf(out, "%-9s ", stall_name(stall, about).text);
    if (hold->what.peer != 0 && node_set_is_empty(&to) &&
        node_set_is_empty(&from)) {
        /* A NodeSet has no room for its peers. */
        g_string_append_printf(
            out, "messages to or from %s",
            stall_name(stall, hold->what.host + hold->what.peer - about).text);
    } else if (hold->what.peer != 0) {
        bool both = memcmp(&to, &from, sizeof to) == 0;

        g_string_append(out, both                     ? "messages to and from"
                             : node_set_is_empty(&to) ? "messages from"
                                                      : "messages to");
        stall_put_hosts(stall, out, node_set_is_empty(&to) ? &from : &to);
        if (!both && !node_set_is_empty(&to) && !node_set_is_empty(&from)) {
            stall_put_hosts(stall, g_string_append(out, " and from"), &from);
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
    if ((stall_time(stall, last) - stall_time(stall, first)) * 4 <
        (stall->until - writer->from) * 3) {
        g_string_append_printf(out, " from %.1f s to %.1f s",
                               SECONDS(stall_time(stall, first + 1)),
                               SECONDS(stall_time(stall, last + 1)));
    }
    if (hold->what.peer == 0 && !node_set_is_empty(&from)) {
        stall_put_hosts(stall, g_string_append(out, " (also"), &from);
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
                writer->refuser && writer->typical == &writer->stall->slowest
                    ? "requests are refused and repeated while "
                : writer->stall->has_roles && !writer->leader &&
                        (hold->role == ROLE_NODE || hold->role == ROLE_VOTER)
                    ? "no leader: "
                    : "",
                roles[hold->role],
                has_halted(hold) ? " has halted" : kinds[hold->what.kind],
                hold->why[0] ? "" : ", without a fault");
        }
        if (count == 0 && result->trial == STALL_UNCLEAR) {
            g_string_append(writer->out,
                            "hint      these were in the way, but no test has "
                            "shown that the stall needs them:\n");
        }
        if (hold->role != 0 && count++ < SHOWN) {
            put_hold(writer, holds, hold);
        }
    }
    return count > 0 ? holds->pdata[0] : NULL;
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
            !node->up         ? "is down"
            : node->term == 0 ? "%s%s"
                              : "%s%s of term %" PRIu64 " with %" PRIu64
                                " entries",
            stall_votes(stall, &stall->view->members.nodes[id].latest, id)
                ? ""
                : "(no voter by its own log) ",
            roles[node->role % 4], node->term, node->last);
    }
    g_string_append_c(writer->out, '\n');
}

/* Nothing holds up those who are needed. Says what they do instead. */
static void
put_idle(const StallWriter *writer, RunStall *result, const char *waits)
{
    const Stall *stall = writer->stall;
    const StallRequest *request = writer->typical;
    const StallWait *wait = stall->wait;
    NodeId leader = writer->leader, named = stall->violation->node;
    NodeId asked = request != NULL && !writer->entry ? request->target : 0;
    NodeId host = writer->lagging ?: (wait ? wait->node : 0) ?: named, warner;
    bool leaderless = stall->has_roles && leader == 0;
    bool elected = leaderless && stall->looks[stall->look_count - 1].leader;

    g_strlcpy(result->cause,
              wait != NULL && (!leaderless || wait->node == 0) ? waits
              : leaderless                                     ? "no leader"
              : writer->lagging != 0                           ? "a node lags"
              : writer->refuser != 0 && !writer->entry
                  ? "a node refuses requests"
              : writer->entry != NULL
                  ? stall->view->commit > writer->entry->commit + 1
                        ? "commits are slow"
                        : "an entry is not committed"
              : request == NULL                 ? "work is left undone"
              : request == &stall->slowest      ? "requests are slow or few"
              : request->outcome == CLIENT_FAIL ? "requests fail"
                                                : "requests get no answer",
              sizeof result->cause);
    g_strlcat(result->cause, ", even without faults", sizeof result->cause);
    if (!stall->has_roles && wait == NULL) {
        stall_talk_write(writer, 0, 0);
        return;
    }
    /* A node outside the core need not answer. */
    asked = stall->core && !stall->core[asked] ? 0 : asked;
    host = leaderless ? 0 : (host ?: writer->refuser ?: asked ?: leader);
    if (leaderless && !elected) {
        put_roles(writer);
    }
    g_string_append_printf(
        writer->out,
        "%-9s no link, input queue, disk, pause or crash holds up %s\n",
        host != 0 ? stall_name(stall, host).text : "hosts",
        leaderless  ? "a majority"
        : host == 0 ? "those that are needed"
                    : "this host or those that it needs");
    warner = stall->hosts[host].warning != NULL ? host : leader;
    if (stall->hosts[warner].warning != NULL) {
        g_string_append_printf(writer->out, "warning   %s %s\n",
                               stall_name(stall, warner).text,
                               stall->hosts[warner].warning);
    }
    if (!elected && (leader == 0 || host != leader || writer->entry != NULL ||
                     (request != NULL && writer->refuser == 0))) {
        stall_talk_write(writer, host,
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

/* Sets the part of the cause that belongs to the kind. Many faults can set off
 * one mistake, so those that are over are not told apart. */
static void
name_needs(const Stall *stall, RunStall *result)
{
    g_autoptr(GString) names = g_string_new(NULL);

    if ((result->trial == STALL_NO_FAULT || result->fails_without) &&
        (stall->fault_at != SIM_NEVER || stall->scenario->rate_count > 0)) {
        g_strlcpy(result->needs, RUN_STALL_NO_FAULT, sizeof result->needs);
    } else if (result->trial == STALL_NEEDS) {
        g_strlcpy(result->needs, "a fault that is over", sizeof result->needs);
        result->needed_kinds = stall_blame_lasting(stall);
    }
    for (FaultKind kind = 0; kind < FAULT_KIND_COUNT; kind++) {
        if (result->needed_kinds >> kind & 1) {
            g_string_append_printf(names, "%s%s", names->len > 0 ? " and " : "",
                                   fault_kind_name(kind));
            g_snprintf(result->needs, sizeof result->needs, "a lasting %s",
                       names->str);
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
    const StallWait *wait = stall->wait;
    const StallHold *held;
    g_autofree char *waits = NULL;
    /* Either the work was due during the fault, or the program is stuck. */
    bool never_done = result->trial == STALL_NEEDS && stall->whole &&
                      stall->progress_at == 0 &&
                      stall_blame_lasting(stall) == 0;

    result->from = writer.from = stall_period_start(stall, result->trial);
    g_string_printf(out, "period    %.3f s to %.3f s\n", SECONDS(writer.from),
                    SECONDS(stall->until));
    if (wait != NULL) {
        /* Its first clause is the cause, unless that has numbers. */
        g_autofree char *clause =
            g_strchomp(g_strndup(wait->text, strcspn(wait->text, ":(\n")));

        waits =
            g_strdup_printf("a %s %s", wait->topic,
                            strpbrk(clause, G_CSET_DIGITS) ? "waits" : clause);
    }
    stall_waiters_write(&writer);
    stall_blame_holds(&writer);
    held = put_holds(&writer, result);
    name_needs(stall, result);
    put_trial(&writer);
    if (held == NULL) {
        put_idle(&writer, result, waits);
    } else if (wait != NULL && wait->node == 0) {
        g_autofree char *hold = g_strdup(result->cause);

        g_snprintf(result->cause, sizeof result->cause, "%s; %s", waits, hold);
    } else if (never_done) {
        stall_talk_write(&writer, 0, 0);
    } else if (held->why[0] == '\0') {
        /* The program itself fills this queue. */
        stall_talk_write(&writer, held->what.host, held->what.peer);
    }
    if (result->trial == STALL_UNCLEAR) {
        g_snprintf(result->cause, sizeof result->cause,
                   "unclear: %s may take part",
                   result->needed_count > 1 ? "several faults" : "a fault");
    } else if (never_done && wait == NULL) {
        g_strlcpy(result->cause,
                  "a fault is over, but the work is not done afterwards",
                  sizeof result->cause);
    } else if (result->trial == STALL_NEEDS && !held) {
        g_strlcpy(
            result->cause,
            stall_blame_outlasts(stall)
                ? "a fault is over, but the program does not recover in time"
                : "a fault hinders the program",
            sizeof result->cause);
    }
    g_strlcpy(result->lines, out->str, sizeof result->lines);
    strrchr(result->lines, '\n')[1] = '\0';
}
