/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what happens in the period of a stall. */
#include "sim/run/stall_private.h"

#include <string.h>

#include "nodes/hash.h"
#include "nodes/host/log_line.h"
#include "nodes/service/service_members.h"
#include "sim/engine/tcp.h"

/* These limit memory and time for large clusters and large messages. */
#define HOLDS_MAX 4096u
#define WAITS_MAX 4096u
#define TALKS_MAX 16384u

/* Frees @text. Returns a copy that lasts as long as @stall. */
static const char *
keep(const Stall *stall, char *text)
{
    g_autofree char *owned = text;

    return g_string_chunk_insert_const(stall->texts, owned);
}
#define KEEP(...) keep(stall, g_strdup_printf(__VA_ARGS__))

static void
add_amount(Stall *stall, const WorldHold *what, SimTime amount)
{
    StallHold *hold = g_hash_table_lookup(stall->hold_of, what);

    if (hold == NULL && stall->holds->len < HOLDS_MAX) {
        const StallHost *host = &stall->hosts[what->host];

        hold = g_new0(StallHold, 1);
        hold->what = *what;
        hold->why = what->kind == WORLD_HOLD_REMOVED ? host->removed
                    : what->kind == WORLD_HOLD_DOWN && what->faults[0] == 0
                        ? host->ended ?: ""
                        : keep(stall, world_holds_text(stall->world, what));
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
    StallWait wait = {g_string_chunk_insert_const(stall->texts, text),
                      topic,
                      number,
                      node,
                      stall->look_count,
                      stall->look_count};
    size_t length = strcspn(text, "\n");

    EACH (StallWait, old, stall->waits) {
        if (old->last + 1 >= wait.last && old->number == number &&
            g_str_equal(old->topic, topic) &&
            strncmp(old->text, text, length) == 0 &&
            strcspn(old->text, "\n") == length) {
            old->last = wait.last;
            old->text = wait.text;
            return;
        }
    }
    if (stall->waits->len < WAITS_MAX) {
        g_ptr_array_add(stall->waits, g_memdup2(&wait, sizeof wait));
    }
}

SimTime
stall_watch_next_look(const Stall *stall)
{
    return stall->look_count < STALL_LOOKS
               ? stall_time(stall, stall->look_count + 1)
               : SIM_NEVER;
}

void
stall_watch_look(Stall *stall)
{
    const ClusterNode *nodes = stall->view->nodes;
    StallLook *look = &stall->looks[stall->look_count];
    NodeId leader = world_leader(stall->world);

    g_assert(stall->look_count < STALL_LOOKS);
    stall->now = stall_watch_next_look(stall);
    *look = (StallLook){.leader = leader,
                        .members = stall->members,
                        .last = nodes[leader].last,
                        .commit = stall->view->commit};
    for (NodeId id = 1; id <= MIN(stall->view->node_count, NODE_SET_MAX);
         id++) {
        const MembershipConfiguration *latest =
            &stall->view->members.nodes[id].latest;

        /* Voters count as soon as they are in the log. */
        if (leader != 0 ? id == leader && latest->index > 0
                        : nodes[id].up && latest->index > look->members.index) {
            look->members = *latest;
        }
        if (nodes[id].last > look->commit &&
            nodes[id].term == nodes[leader].term &&
            (nodes[id].last_term == nodes[leader].last_term ||
             nodes[id].commit == look->commit)) {
            node_set_add(&look->have, id);
        }
        /* Only a Raft states the terms of its entries. */
        if (nodes[leader].last_term == 0 ||
            nodes[id].last_term >= nodes[leader].term) {
            node_set_add(&look->current, id);
        }
        if (stall->hosts[id].removed != NULL) {
            on_hold(stall, &(WorldHold){.kind = WORLD_HOLD_REMOVED, .host = id},
                    0);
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

/* Notes what an operator asks the leader for. */
static void
note_wishes(Stall *stall, NodeId client, Slice bytes)
{
    ServiceAdminister ask;

    if (!service_members_asked(bytes) || !service_members_decode(bytes, &ask) ||
        MAX(ask.to, MAX(ask.add, ask.remove)) > stall->host_count) {
        return;
    }
    if (ask.verb == SERVICE_TRANSFER && ask.to != stall->leader) {
        stall->hosts[ask.to].asked_by[STALL_LEADS] = client;
        stall->handover_at = stall->now;
    }
    stall->hosts[ask.add].asked_by[STALL_ADDED] = ask.add ? client : 0;
    stall->hosts[ask.remove].asked_by[STALL_REMOVED] = ask.remove ? client : 0;
}

/* Returns the fault with @number if the stall needs it, or else NULL. */
static StallFault *
find_fault(Stall *stall, uint64_t number)
{
    for (unsigned i = 0; i < stall->known->needed_count; i++) {
        if (stall->known->needed[i] == number) {
            return &stall->faults[i];
        }
    }
    return NULL;
}

/* Notes that the last message of @talk is lost, perhaps because of @hold. */
static void
note_loss(Stall *stall, StallTalk *talk, WorldHold hold, const char *drop)
{
    StallFault *fault = find_fault(stall, hold.faults[0]);

    talk->drop = drop;
    talk->why = keep(stall, world_holds_text(stall->world, &hold));
    for (unsigned i = 0;
         fault != NULL && !talk->listed && i < G_N_ELEMENTS(fault->lost); i++) {
        if (fault->lost[i] == NULL && talk->chunk == 0) {
            fault->lost[i] = keep(stall, stall_talk_line(stall, talk));
            talk->listed = true;
        }
    }
}

static void
on_send(Stall *stall, const Fact *fact)
{
    StallTalk key = {.from = fact->node,
                     .to = link_peer(fact->link),
                     .channel = fact->channel,
                     .chunk = (uint32_t)fact->value};
    StallTalk *talk = g_hash_table_lookup(stall->talk_of, &key);
    StallHost *host = &stall->hosts[key.from];
    bool cut = fact->fate.drop == FATE_PARTITION;
    g_autofree char *words = NULL;

    if (key.to == 0 || key.to > stall->host_count ||
        (talk == NULL && stall->talks->len == TALKS_MAX) ||
        (key.chunk != 0 && key.chunk != CHUNK_DATA && key.chunk != CHUNK_SYN &&
         key.chunk != CHUNK_RESET)) {
        return;
    }
    if (talk == NULL) {
        talk = g_memdup2(&key, sizeof key);
        g_ptr_array_add(stall->talks, talk);
        g_hash_table_add(stall->talk_of, talk);
    }
    talk->at = stall->now;
    words = stall_talk_message(fact);
    g_strlcpy(talk->words, words, sizeof talk->words);
    talk->drop = NULL;
    if (fact->fate.copy_count == 0) {
        note_loss(
            stall, talk,
            world_holds_blame(stall->world,
                              cut ? WORLD_HOLD_LINK_CUT : WORLD_HOLD_LINK_LOSS,
                              key.from, key.to),
            fate_drop_text(fact->fate.drop));
    }
    if (stall->now >= stall->from) {
        talk->count++;
        talk->sent++;
        talk->lost += talk->drop != NULL && !cut;
    }
    /* A node that forwards a request may get the refusal, too. */
    if (stall->now >= stall->from && (g_str_has_prefix(words, "reply busy") ||
                                      g_str_has_prefix(words, "HTTP 429") ||
                                      g_str_has_prefix(words, "HTTP 5"))) {
        if (++host->refusals > stall->hosts[stall->refuser].refusals) {
            stall->refuser = key.from;
        }
        /* This is the majority vote of Boyer and Moore. */
        host->refusal = host->lead > 0 ? host->refusal : KEEP("%s", words);
        host->lead += g_str_equal(host->refusal, words) ? 1 : -1;
    }
    if (host->administers > 0 && key.to == stall->leader) {
        note_wishes(stall, key.from, stall_talk_frame(fact));
    }
}

/* A message has reached a host that is down, or whose inbox is full. */
static void
on_drop(Stall *stall, const Fact *fact)
{
    StallTalk key = {.from = link_peer(fact->link),
                     .to = fact->node,
                     .channel = fact->channel,
                     .chunk = fact->chunk_kind};
    StallTalk *talk = g_hash_table_lookup(stall->talk_of, &key);
    WorldHold hold =
        world_holds_blame(stall->world, WORLD_HOLD_DOWN, key.to, 0);

    if (talk != NULL && hold.faults[0] != 0) {
        note_loss(stall, talk, hold, fate_drop_text(FATE_NODE_DOWN));
    }
}

/* Counts the time that @request has waited where it is now. */
static void
note_wait(const Stall *stall, StallRequest *request)
{
    if (stall->now - request->since >= request->waited) {
        request->waited = stall->now - request->since;
        request->target = request->at;
    }
}

/* The client @host sends to node @to: a request that has just begun, or one
 * that waits there. If it has neither, all its requests turn to that node. */
static void
note_target(const Stall *stall, StallHost *host, NodeId to)
{
    StallRequest *fresh = NULL;
    bool waits = false;

    host->target = to;
    if (host->open == NULL) {
        return;
    }
    EACH (StallRequest, one, host->open) {
        if (fresh == NULL && !one->sent && one->began == stall->now) {
            fresh = one;
        }
        waits |= one->at == to;
    }
    EACH (StallRequest, one, host->open) {
        if (fresh != NULL && one != fresh) {
            /* A request that is passed over waits in the client. */
            one->at = one->sent || one->began == stall->now ? one->at : 0;
        } else if (one->at != to && (one == fresh || !waits)) {
            note_wait(stall, one);
            one->at = to;
            one->since = stall->now;
        }
        one->sent |= one->at == to && (fresh == NULL || one == fresh);
    }
}

/* Notes the time without progress that ends now. */
static void
note_gap(Stall *stall)
{
    if (stall->metric[0] != '\0' && stall->progress_at != 0 &&
        stall->now - stall->progress_at > stall->gap_until - stall->gap_from) {
        stall->gap_from = stall->progress_at;
        stall->gap_until = stall->now;
    }
}

static void
note_progress(Stall *stall)
{
    note_gap(stall);
    stall->progress_at = MAX(stall->now, 1);
    stall->progress += stall->now > stall->from;
}

/* Takes @request. */
static void
end_request(Stall *stall, StallRequest *request, uint64_t outcome)
{
    StallRequest *slowest = &stall->slowest;

    request->outcome = outcome;
    request->ended = stall->now;
    if (!client_answered(outcome)) {
        if (stall->now > stall->from && stall->requests->len < STALL_REQUESTS) {
            note_wait(stall, request);
            g_ptr_array_add(stall->requests, request);
        } else {
            g_free(request);
        }
        return;
    }
    if (stall->metric[0] == '\0') {
        note_progress(stall);
    }
    stall->successes += stall->now > stall->from;
    if (stall->now > stall->from &&
        stall->now - request->began > slowest->ended - slowest->began) {
        note_wait(stall, request);
        *slowest = *request;
    }
    g_free(request);
}

static void
on_operation(Stall *stall, NodeId id, const RecordOperation *operation)
{
    const uint64_t *values = operation->probe->probe.values;
    StallHost *host = &stall->hosts[id];
    StallRequest request = {id, values[0], .began = stall->now,
                            .at = host->target, .since = stall->now};

    if (record_administers(operation)) {
        host->administers = operation->ends ? MAX(host->administers, 1) - 1
                                            : host->administers + 1;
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
on_effect(Stall *stall, NodeId id, const Effect *effect)
{
    StallHost *host = &stall->hosts[id];
    const uint64_t *values = effect->probe.values;
    NodeId to = effect->kind == EFFECT_SEND   ? link_peer(effect->send.link)
                : effect->kind == EFFECT_OPEN ? link_peer(effect->stream.link)
                                              : 0;
    Slice text;

    if (to != 0 && to <= stall->scenario->node_count) {
        note_target(stall, host, to);
    }
    if (effect->kind != EFFECT_PROBE) {
        return;
    }
    text = record_payload(effect);
    if (effect->probe.id == PROBE_SCRIPT && values[1] > PROBE_SCRIPT_FINISHED &&
        text.size == strlen(stall->metric) && text.size > 0 &&
        memcmp(text.data, stall->metric, text.size) == 0) {
        /* A metric that is set only once sums up the time before. */
        if (values[1] == PROBE_SCRIPT_ADD || stall->metric_set) {
            note_progress(stall);
        }
        stall->metric_set = true;
    } else if (effect->probe.id == PROBE_LOG &&
               (values[0] == PROBE_LOG_WARNING ||
                values[0] == PROBE_LOG_ERROR)) {
        /* A node may warn only once of a fault that lasts. */
        WorldHold hold =
            world_holds_blame(stall->world, WORLD_HOLD_OTHER, id, 0);
        g_autofree char *words = log_line_text(effect);

        host->warning =
            stall->now >= stall->from || hold.faults[0] != 0
                ? KEEP("at %.3f s: %.160s", SECONDS(stall->now), words)
                : NULL;
    }
}

static void
add_change(Stall *stall, NodeId id, StallChangeKind kind)
{
    static const char *const verbs[] = {"begins to lead", "becomes a voter",
                                        "loses its vote"};
    StallHost *host = &stall->hosts[id];
    NodeId client = host->asked_by[kind] ?: stall->hosts[0].asked_by[kind];
    g_autofree char *asked = g_strdup_printf("c%u asked for it", client);
    StallChange change = {stall->now, kind == STALL_LEADS, NULL};

    /* A handover that has failed explains no later election. */
    if (change.of_leader && stall->now - stall->handover_at > 2 * SIM_S) {
        client = 0;
    }
    change.text =
        KEEP("n%u %s at %.3f s: %s", id, verbs[kind], SECONDS(stall->now),
             client != 0        ? asked
             : change.of_leader ? "elected"
                                : "no client asked for it");
    /* Nodes that join by themselves are routine. */
    g_array_append_vals(stall->changes, &change,
                        kind != STALL_ADDED || client != 0 ||
                            stall->now > stall->from);
    host->asked_by[kind] = 0;
    if (change.of_leader) {
        stall->leader = id;
        for (NodeId other = 0; other <= stall->host_count; other++) {
            stall->hosts[other].asked_by[kind] = 0;
        }
    } else {
        host->removed =
            kind == STALL_REMOVED ? strchr(change.text, ':') + 2 : NULL;
    }
}

static void
note_changes(Stall *stall, const Record *record)
{
    const MembershipConfiguration *members = &stall->view->members.committed;
    const NodeSet *old = &stall->members.voters;
    bool changed = !node_set_is_empty(old) &&
                   memcmp(old, &members->voters, sizeof *old) != 0;
    const Statement *role;
    unsigned at = 0;

    while ((role = record_next_statement(record, STATEMENT_BIT(STATEMENT_ROLE),
                                         &at)) != NULL) {
        if (role->values[0] == PROBE_ROLE_LEADER) {
            add_change(stall, event_cell(record->event), STALL_LEADS);
        }
    }
    for (NodeId id = 1; changed && id <= stall->view->node_count; id++) {
        if (node_set_has(old, id) != node_set_has(&members->voters, id)) {
            add_change(stall, id,
                       node_set_has(old, id) ? STALL_REMOVED : STALL_ADDED);
        }
    }
    stall->members = *members;
}

static void
on_fault(Stall *stall, const Fact *fact)
{
    StallFault *fault = find_fault(stall, fact->value);

    if (fact->kind != FACT_FAULT) {
        if (fault != NULL &&
            (fact->kind == FACT_HEAL || fact->fault_kind == 0)) {
            fault->ended = MIN(fault->ended, stall->now);
        }
    } else if (fact->fault_kind == FAULT_HEAL_CORE) {
        stall->core =
            stall->core ?: g_memdup2(fact->hosts, stall->host_count + 1);
    } else if (fact->fault_kind != FAULT_REDRAW) {
        stall->fault_at = MIN(stall->fault_at, stall->now);
        if (fault != NULL && fault->kind == FAULT_NONE) {
            fault->kind = (FaultKind)fact->fault_kind;
            fault->began = stall->now;
            fault->ended = fault_kind_is(fault->kind, FAULT_FOR | FAULT_PROGRAM)
                               ? SIM_NEVER
                               : stall->now;
        }
    }
}

static void
on_halt(Stall *stall, const Fact *fact)
{
    WorldHold hold =
        world_holds_blame(stall->world, WORLD_HOLD_OTHER, fact->node, 0);
    g_autofree char *faults = world_holds_text(stall->world, &hold);
    StallHost *host = &stall->hosts[fact->node];

    host->ended = KEEP("at %.3f s (%s)%s%s", SECONDS(stall->now), fact->text,
                       faults[0] ? ", during " : "", faults);
}

void
stall_watch_observe(Stall *stall, const Record *record)
{
    NodeId id = event_cell(record->event);

    stall->now = event_at(record->event);
    for (unsigned i = 0; i < record->operation_count; i++) {
        on_operation(stall, id, &record->operations[i]);
    }
    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        on_effect(stall, id, &record->fx->items[i]);
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_SEND && stall->known->trial != STALL_TRYING) {
            on_send(stall, fact);
        } else if (fact->kind == FACT_DROP) {
            on_drop(stall, fact);
        } else if (fact->kind == FACT_HALT) {
            on_halt(stall, fact);
        } else if (fact->kind == FACT_FAULT || fact->kind == FACT_HEAL ||
                   fact->kind == FACT_RELEASE) {
            on_fault(stall, fact);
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

Stall *
stall_watch_new(const RunResult *failed, Engine *engine, const Checks *checks)
{
    Stall *stall = g_new0(Stall, 1);
    bool found = stall_period_find(stall, failed, checks_expect(checks));

    g_assert(found);
    stall->known = &failed->stall;
    stall->fault_at = SIM_NEVER;
    if (failed->stall.until != 0) {
        stall->from = failed->stall.from;
        stall->until = failed->stall.until;
    }
    stall->violation = &failed->violations[0];
    stall->texts = g_string_chunk_new(4096);
    stall->engine = engine;
    stall->world = engine_world(engine);
    stall->checks = checks;
    stall->view = checks_cluster(checks);
    stall->scenario = checks_scenario(checks);
    stall->host_count = engine_host_count(engine);
    stall->hosts = g_new0(StallHost, stall->host_count + 1);
    stall->hold_of = g_hash_table_new(hash_key, same_hold);
    stall->talk_of = g_hash_table_new(hash_key, same_talk);
    stall->holds = g_ptr_array_new_with_free_func(g_free);
    stall->talks = g_ptr_array_new_with_free_func(g_free);
    stall->waits = g_ptr_array_new_with_free_func(g_free);
    stall->requests = g_ptr_array_new_with_free_func(g_free);
    stall->changes = g_array_new(FALSE, FALSE, sizeof(StallChange));
    return stall;
}

void
stall_watch_finish(Stall *stall, RunStall *result)
{
    for (NodeId id = 1; id <= stall->host_count; id++) {
        g_autoptr(GPtrArray) open = stall->hosts[id].open;

        for (unsigned i = 0; open != NULL && i < open->len; i++) {
            end_request(stall, open->pdata[i], 0);
        }
    }
    note_gap(stall);
    stall->has_roles =
        world_leader(stall->world) != 0 ||
        (stall->view->stated & STATEMENT_BIT(STATEMENT_ROLE)) != 0;
    *result = *stall->known;
    result->progress = stall->progress;
    result->progress_at = stall->progress_at;
    if (result->trial != STALL_TRYING && stall->look_count > 0 &&
        !stall_period_narrow(stall, result)) {
        if (result->trial == STALL_UNTRIED) {
            result->trial =
                stall->fault_at != SIM_NEVER ? STALL_TRYING : STALL_NO_FAULT;
        }
        if (result->trial != STALL_TRYING) {
            stall_text_write(stall, result);
        }
    }
    g_string_chunk_free(stall->texts);
    g_array_unref(stall->changes);
    g_hash_table_unref(stall->hold_of);
    g_hash_table_unref(stall->talk_of);
    g_ptr_array_unref(stall->holds);
    g_ptr_array_unref(stall->talks);
    g_ptr_array_unref(stall->waits);
    g_ptr_array_unref(stall->requests);
    g_free(stall->hosts);
    g_free(stall->core);
    g_free(stall);
}
