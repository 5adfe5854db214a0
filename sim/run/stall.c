/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the period of a stall, and collects what happens in it. */
#include "sim/run/stall_private.h"

#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/engine/tcp.h"

/* These limit the memory for large clusters and large messages. */
#define HOLDS_MAX 8192u
#define BYTES_MAX 4096u
/* A change counts as asked for if a client has asked this recently. */
#define ASKED_WITHIN SIM_S

/* Returns true if the criterion @one demands progress. */
static bool
demands_progress(const Criterion *one)
{
    if (one->subject != CRITERION_METRIC) {
        return one->subject != CRITERION_CONSISTENT &&
               one->subject != CRITERION_MESSAGES;
    }
    return !one->at_least ? one->unit == CRITERION_DURATION
                          : !criterion_reserves(one->metric) ||
                                g_regex_match_simple(
                                    "^(operations_ok|commits)$|"
                                    "completed|delivered|confirmed|consumed",
                                    one->metric, 0, 0);
}

/* Sets the period and the metric of @stall. Returns false if the first
 * violation of @result is no lack of progress. */
static bool
find_period(Stall *stall, const RunResult *result, const Expect *expect)
{
    static const char *const checks[] = {
        "liveness",   "caught-up",       "unanswered", "drained",
        "view-wrong", "step-unfinished", NULL};
    const RunViolation *violation = &result->violations[0];
    SimTime at = violation->at, since = violation->since, length = 0;
    bool found = g_strv_contains(checks, violation->check);
    Criterion one;

    if (since >= at) {
        length =
            g_str_equal(violation->check, "liveness")  ? expect->liveness_within
            : g_str_equal(violation->check, "drained") ? expect->drained_within
                                                       : 0;
        since = length > 0 ? at - MIN(at, length) : result->plan_origin;
    }
    for (unsigned i = 0; !found && i < result->criterion_count; i++) {
        if (result->criteria[i].holds ||
            strcmp(result->criteria[i].said, violation->message) != 0 ||
            !criterion_parse_any(result->criteria[i].text, &one, NULL)) {
            continue;
        }
        found = demands_progress(&one);
        if (one.subject == CRITERION_METRIC && one.at_least) {
            g_strlcpy(stall->metric, one.metric, sizeof stall->metric);
        }
        if (one.event != CRITERION_WHOLE_RUN) {
            length = one.within;
        } else if (one.subject == CRITERION_LATENCY) {
            length = run_metric(result, "latency_max_ns");
            since = one.ppm >= 990000 && one.ppm <= CRITERION_MAX ? since : at;
        } else if (one.subject != CRITERION_CONVERGED) {
            /* A short outage explains only a limit on outages. */
            length = run_metric(result, "outage_max_ns");
            since = length >= SIM_S || strstr(one.metric, "outage") != NULL
                        ? violation->since
                        : at;
        }
    }
    stall->from = since < at ? since : 0;
    stall->until = since < at && length > 0 ? MIN(at, since + length) : at;
    return found && stall->until >= stall->from + STALL_LOOKS;
}

bool
stall_is_shown(const RunResult *result, const Scenario *scenario)
{
    g_autofree Stall *stall = g_new0(Stall, 1);

    return result->violation_count > 0 &&
           find_period(stall, result, &scenario->expect);
}

static void
add_amount(Stall *stall, const WorldHold *what, SimTime amount)
{
    StallHold *hold = g_hash_table_lookup(stall->hold_of, what);

    if (hold == NULL && stall->holds->len < HOLDS_MAX) {
        const char *ended = stall->hosts[what->host].ended;

        hold = g_new0(StallHold, 1);
        hold->what = *what;
        hold->why = what->kind == WORLD_HOLD_DOWN && what->faults[0] == 0
                        ? g_strdup(ended ?: "")
                        : world_holds_text(stall->world, what);
        g_ptr_array_add(stall->holds, hold);
        g_hash_table_add(stall->hold_of, hold);
    }
    if (hold != NULL) {
        hold->amounts[stall->look_count] =
            MAX(hold->amounts[stall->look_count], amount);
    }
}

static void
on_hold(void *stall, const WorldHold *hold, SimTime delay)
{
    add_amount(stall, hold, delay ?: SIM_S);
}

static void
on_wait(void *data, const char *topic, uint64_t number, NodeId node,
        const char *text)
{
    Stall *stall = data;
    g_autofree char *label = g_strdup_printf("%s %" PRIu64, topic, number);
    StallWait wait = {g_strdup_printf("%-9s %s", label, text),
                      topic,
                      number,
                      node,
                      stall->look_count,
                      stall->look_count};

    for (unsigned i = 0; i < stall->waits->len; i++) {
        StallWait *old = stall->waits->pdata[i];

        if (old->last + 1 >= wait.last && g_str_equal(old->line, wait.line)) {
            old->last = wait.last;
            g_free(wait.line);
            return;
        }
    }
    g_ptr_array_add(stall->waits, g_memdup2(&wait, sizeof wait));
}

SimTime
stall_next_look(const Stall *stall)
{
    return stall->look_count < STALL_LOOKS
               ? stall_time(stall, stall->look_count + 1)
               : SIM_NEVER;
}

void
stall_look(Stall *stall)
{
    const ClusterNode *nodes = stall->view->nodes;
    StallLook *look = &stall->looks[stall->look_count];
    NodeId leader = world_leader(stall->world);

    g_assert(stall->look_count < STALL_LOOKS);
    stall->now = stall_next_look(stall);
    *look = (StallLook){
        leader, stall->members, nodes[leader].last, stall->view->commit, {{0}}};
    for (NodeId id = 1; id <= MIN(stall->view->node_count, NODE_SET_MAX);
         id++) {
        if (nodes[id].last > look->commit &&
            nodes[id].term == nodes[leader].term &&
            (nodes[id].last_term == nodes[leader].last_term ||
             nodes[id].last < look->last)) {
            node_set_add(&look->have, id);
        }
    }
    world_holds_each(stall->world, stall->now, on_hold, stall);
    for (unsigned i = 0; i < stall->talks->len; i++) {
        StallTalk *talk = stall->talks->pdata[i];

        if (talk->lost > 0) {
            WorldHold hold = world_holds_blame(
                stall->world, WORLD_HOLD_LINK_LOSS, talk->from, talk->to);

            add_amount(stall, &hold, SIM_S * talk->lost / talk->sent);
        }
        talk->sent = talk->lost = 0;
    }
    checks_waiting(stall->checks, on_wait, stall);
    stall->look_count++;
}

static void
on_send(Stall *stall, const Fact *fact)
{
    StallTalk key = {.from = fact->node,
                     .to = link_peer(fact->link),
                     .channel = fact->channel,
                     .stream = link_is_stream(fact->link)};
    StallTalk *talk = g_hash_table_lookup(stall->talk_of, &key);
    bool cut = fact->fate.drop == FATE_PARTITION;

    if (key.to == 0 || key.to > stall->host_count ||
        (key.stream && fact->value != CHUNK_DATA)) {
        return;
    }
    if (talk == NULL) {
        key.bytes = g_byte_array_new();
        talk = g_memdup2(&key, sizeof key);
        g_ptr_array_add(stall->talks, talk);
        g_hash_table_add(stall->talk_of, talk);
    }
    talk->at = stall->now;
    talk->link = fact->link;
    talk->size = fact->bytes.size;
    g_byte_array_append(g_byte_array_set_size(talk->bytes, 0), fact->bytes.data,
                        (guint)MIN(talk->size, BYTES_MAX));
    talk->drop = NULL;
    g_clear_pointer(&talk->why, g_free);
    if (fact->fate.copy_count == 0) {
        WorldHold hold = world_holds_blame(
            stall->world, cut ? WORLD_HOLD_LINK_CUT : WORLD_HOLD_LINK_LOSS,
            key.from, key.to);

        talk->drop = fate_drop_text(fact->fate.drop);
        talk->why = world_holds_text(stall->world, &hold);
    }
    if (stall->now >= stall->from) {
        talk->count++;
        talk->sent++;
        talk->lost += talk->drop != NULL && !cut;
    }
    stall->hosts[key.from].said = talk;
    if (stall->hosts[key.to].target == key.from) {
        stall->hosts[key.to].heard = talk;
    }
    if (stall->hosts[key.from].administers > 0) {
        g_autofree char *words = stall_text_message(talk);
        StallChange *asked = &stall->asked[strstr(words, "hand over") != NULL];

        g_free(asked->text);
        asked->at = stall->now;
        asked->text = g_strdup_printf("c%u asked: %s", key.from, words);
    }
}

/* A message has reached a host that is down, or whose inbox is full. */
static void
on_drop(Stall *stall, const Fact *fact)
{
    StallTalk key = {.from = link_peer(fact->link),
                     .to = fact->node,
                     .channel = fact->channel,
                     .stream = link_is_stream(fact->link)};
    StallTalk *talk = g_hash_table_lookup(stall->talk_of, &key);
    WorldHold hold =
        world_holds_blame(stall->world, WORLD_HOLD_DOWN, key.to, 0);

    if (talk != NULL && hold.faults[0] != 0) {
        talk->drop = fate_drop_text(FATE_NODE_DOWN);
        g_free(talk->why);
        talk->why = world_holds_text(stall->world, &hold);
    }
}

/* Counts the time that @request has now waited at its client's target. */
static void
note_wait(const Stall *stall, StallRequest *request)
{
    const StallHost *host = &stall->hosts[request->client];
    SimTime since = MAX(host->target_since, request->began);

    if (stall->now - since >= request->waited) {
        request->waited = stall->now - since;
        request->target = host->target;
        g_free(request->reply);
        request->reply = host->heard != NULL && host->heard->at >= since &&
                                 host->heard->drop == NULL &&
                                 host->heard->at >= request->began
                             ? stall_text_message(host->heard)
                             : NULL;
    }
}

static void
free_request(void *request)
{
    g_free(((StallRequest *)request)->reply);
    g_free(request);
}

/* Takes @request. */
static void
end_request(Stall *stall, StallRequest *request, uint64_t outcome)
{
    StallRequest *slowest = &stall->slowest;

    request->outcome = outcome;
    request->ended = stall->now;
    if (stall->now > stall->from && !client_answered(outcome)) {
        note_wait(stall, request);
        g_ptr_array_add(stall->requests, request);
        return;
    }
    stall->successes += stall->now > stall->from;
    if (stall->now > stall->from &&
        stall->now - request->began > slowest->ended - slowest->began) {
        note_wait(stall, request);
        *slowest = *request;
        slowest->reply = NULL;
    }
    free_request(request);
}

static void
on_operation(Stall *stall, NodeId id, const RecordOperation *operation)
{
    const uint64_t *values = operation->probe->probe.values;
    StallRequest request = {id, values[0], .began = stall->now};
    StallHost *host = &stall->hosts[id];

    if (record_administers(operation)) {
        host->administers += operation->ends ? -(host->administers > 0) : 1;
        return;
    }
    host->open = host->open ?: g_ptr_array_new();
    for (unsigned i = 0; i < host->open->len; i++) {
        if (((StallRequest *)host->open->pdata[i])->process == values[0]) {
            end_request(stall, g_ptr_array_steal_index(host->open, i),
                        operation->ends ? values[1] : CLIENT_INFO);
            break;
        }
    }
    if (!operation->ends) {
        g_ptr_array_add(host->open, g_memdup2(&request, sizeof request));
    }
}

static void
on_effect(Stall *stall, StallHost *host, const Effect *effect)
{
    const uint64_t *values = effect->probe.values;
    NodeId to = effect->kind == EFFECT_SEND   ? link_peer(effect->send.link)
                : effect->kind == EFFECT_OPEN ? link_peer(effect->stream.link)
                                              : 0;
    Slice text;

    if (to != 0 && to != host->target && to <= stall->scenario->node_count) {
        for (unsigned i = 0; host->open != NULL && i < host->open->len; i++) {
            note_wait(stall, host->open->pdata[i]);
        }
        host->target = to;
        host->target_since = stall->now;
        host->heard = NULL;
    }
    if (effect->kind != EFFECT_PROBE || effect->probe.id != PROBE_SCRIPT) {
        return;
    }
    text = record_payload(effect);
    if (values[1] <= PROBE_SCRIPT_FINISHED) {
        g_free(host->place);
        host->place = values[1] == PROBE_SCRIPT_FINISHED
                          ? NULL
                          : g_strdup_printf("%.*s:%" PRIu64, (int)text.size,
                                            (const char *)text.data, values[0]);
        host->place_since = stall->now;
    } else if (text.size == strlen(stall->metric) && text.size > 0 &&
               memcmp(text.data, stall->metric, text.size) == 0) {
        stall->metric_at = stall->now;
    }
}

/* Takes @text. */
static void
add_change(Stall *stall, bool of_leader, GString *text)
{
    const StallChange *asked = &stall->asked[of_leader];

    g_string_append_printf(text, " from %.3f s", (double)stall->now / 1e9);
    if (asked->text != NULL && stall->now - asked->at <= ASKED_WITHIN) {
        g_string_append_printf(text, " (%s)", asked->text);
    } else if (of_leader) {
        g_string_append(text, " (elected)");
    }
    g_array_append_val(
        stall->changes,
        ((StallChange){stall->now, of_leader, g_string_free(text, FALSE)}));
}

static void
note_changes(Stall *stall, const Record *record)
{
    const MembershipConfiguration *members = &stall->view->members.committed;
    const Statement *role;
    unsigned at = 0;

    while ((role = record_next_statement(record, STATEMENT_BIT(STATEMENT_ROLE),
                                         &at)) != NULL) {
        if (role->values[0] == PROBE_ROLE_LEADER) {
            GString *text = g_string_new(NULL);

            g_string_printf(text, "n%u leads", event_cell(record->event));
            add_change(stall, true, text);
        }
    }
    if (!node_set_is_empty(&stall->members.voters) &&
        memcmp(&members->voters, &stall->members.voters, sizeof(NodeSet))) {
        GString *text = g_string_new("the voters are");

        stall_text_hosts(stall, text, &members->voters);
        add_change(stall, false, text);
    }
    stall->members = *members;
}

void
stall_observe(Stall *stall, const Record *record)
{
    NodeId id = event_cell(record->event);

    stall->now = event_at(record->event);
    for (unsigned i = 0; i < record->operation_count; i++) {
        on_operation(stall, id, &record->operations[i]);
    }
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        on_effect(stall, &stall->hosts[id], &record->fx->items[i]);
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];
        char **ended = &stall->hosts[fact->node].ended;

        if (fact->kind == FACT_SEND) {
            on_send(stall, fact);
        } else if (fact->kind == FACT_DROP) {
            on_drop(stall, fact);
        } else if (fact->kind == FACT_HALT) {
            g_free(*ended);
            *ended = g_strdup_printf("it halted at %.3f s (%s)",
                                     (double)stall->now / 1e9, fact->text);
        } else if (fact->kind == FACT_FAULT && stall->core == NULL &&
                   fact->fault_kind == FAULT_HEAL_CORE) {
            stall->core = g_memdup2(fact->hosts, stall->host_count + 1);
        }
    }
    note_changes(stall, record);
}

/* The keys of both tables are the first members of their values. */
#define TALK_KEY offsetof(StallTalk, count)

static guint
hash_key(const void *key)
{
    G_STATIC_ASSERT(TALK_KEY <= sizeof(WorldHold));
    return (guint)hash_bytes(key, TALK_KEY, 0);
}

static gboolean
same_hold(const void *one, const void *other)
{
    return memcmp(one, other, sizeof(WorldHold)) == 0;
}

static gboolean
same_talk(const void *one, const void *other)
{
    return memcmp(one, other, TALK_KEY) == 0;
}

static void
free_hold(void *hold)
{
    g_free(((StallHold *)hold)->why);
    g_free(hold);
}

static void
free_talk(void *talk)
{
    g_byte_array_unref(((StallTalk *)talk)->bytes);
    g_free(((StallTalk *)talk)->why);
    g_free(talk);
}

static void
free_wait(void *wait)
{
    g_free(((StallWait *)wait)->line);
    g_free(wait);
}

Stall *
stall_new(const RunResult *failed, const Engine *engine, const Checks *checks)
{
    Stall *stall = g_new0(Stall, 1);
    bool found = find_period(stall, failed, checks_expect(checks));

    g_assert(found);
    stall->violation = &failed->violations[0];
    stall->world = engine_world(engine);
    stall->checks = checks;
    stall->view = checks_cluster(checks);
    stall->scenario = checks_scenario(checks);
    stall->host_count = engine_host_count(engine);
    stall->hosts = g_new0(StallHost, stall->host_count + 1);
    stall->hold_of = g_hash_table_new(hash_key, same_hold);
    stall->talk_of = g_hash_table_new(hash_key, same_talk);
    stall->holds = g_ptr_array_new_with_free_func(free_hold);
    stall->talks = g_ptr_array_new_with_free_func(free_talk);
    stall->waits = g_ptr_array_new_with_free_func(free_wait);
    stall->requests = g_ptr_array_new_with_free_func(free_request);
    stall->changes = g_array_new(FALSE, FALSE, sizeof(StallChange));
    return stall;
}

void
stall_finish(Stall *stall, RunStall *result)
{
    for (NodeId id = 1; id <= stall->host_count; id++) {
        g_autoptr(GPtrArray) open = stall->hosts[id].open;

        for (unsigned i = 0; open != NULL && i < open->len; i++) {
            end_request(stall, open->pdata[i], 0);
        }
    }
    if (stall->look_count > 0) {
        stall_text_write(stall, result);
    }
    for (NodeId id = 0; id <= stall->host_count; id++) {
        g_free(stall->hosts[id].ended);
        g_free(stall->hosts[id].place);
    }
    for (unsigned i = 0; i < stall->changes->len; i++) {
        g_free(g_array_index(stall->changes, StallChange, i).text);
    }
    g_array_unref(stall->changes);
    g_hash_table_unref(stall->hold_of);
    g_hash_table_unref(stall->talk_of);
    g_ptr_array_unref(stall->holds);
    g_ptr_array_unref(stall->talks);
    g_ptr_array_unref(stall->waits);
    g_ptr_array_unref(stall->requests);
    g_free(stall->asked[0].text);
    g_free(stall->asked[1].text);
    g_free(stall->hosts);
    g_free(stall->core);
    g_free(stall);
}
