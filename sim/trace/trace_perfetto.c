/* SPDX-License-Identifier: Apache-2.0 */
/* Turns records into slices, instants and counters. */
#include "sim/trace/trace_perfetto.h"

#include <inttypes.h>

#include "nodes/client.h"
#include "nodes/probes.h"
#include "sim/companion/trace_words.h"
#include "sim/trace/trace_probe.h"
#include "sim/scenario/plan.h"
#include "sim/trace/fault_names.h"
#include "sim/trace/trace_perfetto_private.h"

/* The second copy of a message has a flow of its own. */
#define FLOW_SECOND_COPY ((uint64_t)1 << 63)

#define PROBES_TOLD                                                            \
    (PROBE_BIT(CLIENT_INVOKE) | PROBE_BIT(CLIENT_OUTCOME) | PROBE_BIT(PRINTED))

static void on_fact(TracePerfetto *perfetto, const Fact *fact);
static void on_send(TracePerfetto *perfetto, const Fact *fact);
static void on_drop(TracePerfetto *perfetto, const Fact *fact);
static void on_message(TracePerfetto *perfetto, const Record *record);
static void tell_messages(TracePerfetto *perfetto, NodeId host,
                          const char *category);
static void note_message(TracePerfetto *perfetto, uint64_t message,
                         const char *what, const char *label, const char *way,
                         NodeId peer, const char *reason);
static void on_fault(TracePerfetto *perfetto, const Fact *fact);
static void on_invoke(TracePerfetto *perfetto, const Effect *probe,
                      NodeId client);
static void on_outcome(TracePerfetto *perfetto, const Effect *probe);
static void on_printed(TracePerfetto *perfetto, const Effect *probe,
                       NodeId self);
static void tell_facts(TracePerfetto *perfetto, const Effects *fx, NodeId self);
static void on_statement(TracePerfetto *perfetto, const Statement *statement,
                         NodeId self);
static void tell_operation(TracePerfetto *perfetto, TracePerfettoSlot *slot,
                           const char *outcome);

void
trace_perfetto_observe(TracePerfetto *perfetto, const Record *record)
{
    const char *category = "send";
    NodeId self = event_cell(record->event), host = 0;
    const Effect *probe;
    unsigned at = 0;

    trace_perfetto_until(perfetto, event_at(record->event));
    for (unsigned i = 0; i < record->fact_count; i++) {
        if (record->facts[i].kind != FACT_SEND &&
            record->facts[i].kind != FACT_HALT) {
            on_fact(perfetto, &record->facts[i]);
        }
    }
    if (record->input != NULL) {
        if (record->input->kind == INPUT_START) {
            trace_perfetto_role(perfetto, self, "up", 0);
        }
        if (self >= 1 && self <= perfetto->node_count) {
            trace_perfetto_clock(perfetto, self, record->input->wall);
        }
        while ((probe = record_next_probe(record, PROBES_TOLD, &at)) != NULL) {
            if (probe->probe.id == PROBE_CLIENT_INVOKE) {
                on_invoke(perfetto, probe, self);
            } else if (probe->probe.id == PROBE_PRINTED) {
                on_printed(perfetto, probe, self);
            } else {
                on_outcome(perfetto, probe);
            }
        }
        for (unsigned i = 0; i < record->statement_count; i++) {
            on_statement(perfetto, &record->statements[i], self);
        }
        tell_facts(perfetto, record->fx, self);
    }
    while (record->client_gone &&
           (probe = record_next_probe(record, PROBES_TOLD, &at)) != NULL) {
        on_outcome(perfetto, probe);
    }
    /* The input of a host and the messages that it sends because of it are
     * shown as one instant. */
    if (record->input != NULL && record->input->kind == INPUT_MESSAGE) {
        on_message(perfetto, record);
        category = "receive";
        host = self;
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_SEND) {
            if (host != fact->node) {
                tell_messages(perfetto, host, category);
                category = "send";
                host = fact->node;
            }
            on_send(perfetto, fact);
        } else if (fact->kind == FACT_HALT) {
            on_fact(perfetto, fact); /* the last fact of a step */
        }
    }
    tell_messages(perfetto, host, category);
    if (record->death != NULL) {
        trace_perfetto_role(perfetto, self, "died of its own fault", 0);
    }
}

static void
on_fact(TracePerfetto *perfetto, const Fact *fact)
{
    NodeId node = fact->node;
    bool is_node = node >= 1 && node <= perfetto->node_count;

    switch (fact->kind) {
    case FACT_SYNC:
    case FACT_DURABLE:
        if (is_node) {
            trace_perfetto_syncs(perfetto, node,
                                 perfetto->hosts[node].syncs +
                                     (fact->kind == FACT_SYNC ? 1 : -1));
        }
        break;
    case FACT_CRASH:
        trace_perfetto_role(perfetto, node, "down", 0);
        if (is_node) {
            trace_perfetto_syncs(perfetto, node, 0);
        }
        break;
    case FACT_HALT:
        trace_perfetto_role(perfetto, node, "halted", 0);
        break;
    case FACT_PAUSE:
    case FACT_RESUME:
        trace_perfetto_paused(perfetto, node, fact->kind == FACT_PAUSE);
        break;
    case FACT_FAULT:
    case FACT_HEAL:
    case FACT_RELEASE:
        on_fault(perfetto, fact);
        break;
    case FACT_DROP:
        on_drop(perfetto, fact);
        break;
    case FACT_LOST:
    case FACT_DAMAGE:
        if (is_node) {
            PerfettoEvent event = {.at = perfetto->at,
                                   .track =
                                       trace_perfetto_uuid(TRACK_HOST, node),
                                   .type = PERFETTO_INSTANT,
                                   .category = "disk"};

            g_string_printf(perfetto->name, "lost %" PRIu64 " un-synced bytes",
                            fact->size);
            event.name = fact->kind == FACT_LOST ? perfetto->name->str
                         : fact->text != NULL    ? fact->text
                                                 : "damage";
            perfetto_writer_event(perfetto->writer, &event);
        }
        break;
    default:
        break;
    }
}

/* Flows lead from the sender to each receiver of a copy. */
static void
on_send(TracePerfetto *perfetto, const Fact *fact)
{
    GString *messages = perfetto->messages;
    bool lost = fact->fate.drop != FATE_NOT_DROPPED;
    unsigned copies = MIN(fact->fate.copy_count, FATE_COPIES_MAX);
    const char *label;

    for (unsigned i = 0; i < copies; i++) {
        trace_perfetto_sent(perfetto, fact->fate.copies[i].at);
    }
    if (fact->value != 0 && fact->bytes.size == 0) {
        return; /* control chunks are on their way, but not shown */
    }
    for (unsigned i = 0; i < copies; i++) {
        perfetto_writer_flow(
            perfetto->writer,
            i == 0 ? fact->message : fact->message | FLOW_SECOND_COPY, false);
    }
    label = trace_label_text(perfetto->label, fact->link, fact->channel, false,
                             fact->bytes);
    note_message(perfetto, fact->message, lost ? "lost" : "sent", label, "to",
                 link_peer(fact->link),
                 lost ? fate_drop_text(fact->fate.drop) : NULL);
    /* Makes a text such as "vote_request to n1 n2, lost vote_request to n3". */
    g_string_printf(perfetto->name, "%s%s to", lost ? "lost " : "", label);
    if (!g_string_equal(perfetto->name, perfetto->last_sent)) {
        g_string_assign(perfetto->last_sent, perfetto->name->str);
        g_string_append_printf(messages, "%s%s", messages->len > 0 ? ", " : "",
                               perfetto->name->str);
    }
    g_string_append_c(messages, ' ');
    trace_perfetto_host(perfetto, messages, link_peer(fact->link));
}

static void
on_drop(TracePerfetto *perfetto, const Fact *fact)
{
    const char *label;

    if (fact->chunk_kind != 0 && fact->bytes.size == 0) {
        return; /* its sending was not shown */
    }
    label = trace_label_text(perfetto->label, fact->link, fact->channel, true,
                             fact->bytes);
    perfetto_writer_flow(perfetto->writer, fact->message, true);
    note_message(perfetto, fact->message, "dropped", label, "from",
                 link_peer(fact->link), fact->text);
    g_string_printf(perfetto->messages, "dropped %s from ", label);
    trace_perfetto_host(perfetto, perfetto->messages, link_peer(fact->link));
    tell_messages(perfetto, fact->node, "lost");
}

static void
on_message(TracePerfetto *perfetto, const Record *record)
{
    const Input *input = record->input;
    LinkId link = input->message.link;
    NodeId peer = record->peer != 0 ? record->peer : link_peer(link);
    const char *label =
        trace_label_text(perfetto->label, link, input->message.channel, true,
                         input->message.bytes);

    perfetto_writer_flow(perfetto->writer,
                         event_copy(record->event) > 0
                             ? record->message | FLOW_SECOND_COPY
                             : record->message,
                         true);
    note_message(perfetto, record->message, "received", label, "from", peer,
                 NULL);
    g_string_printf(perfetto->messages, "%s from ", label);
    trace_perfetto_host(perfetto, perfetto->messages, peer);
}

/* Shows all messages as one instant. Several at the same time would be drawn on
 * top of each other, and the track of a leader would become as high as it has
 * clients. */
static void
tell_messages(TracePerfetto *perfetto, NodeId host, const char *category)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(TRACK_MESSAGES, host),
                           .type = PERFETTO_INSTANT,
                           .category = category,
                           .name = perfetto->messages->str};

    if (perfetto->messages->len > 0) {
        perfetto_writer_event(perfetto->writer, &event);
        g_string_truncate(perfetto->messages, 0);
        g_string_truncate(perfetto->last_sent, 0);
    }
}

/* Adds a note such as "m3.17": "sent vote_request to n2". */
static void
note_message(TracePerfetto *perfetto, uint64_t message, const char *what,
             const char *label, const char *way, NodeId peer,
             const char *reason)
{
    GString *text = perfetto->name;

    g_string_truncate(perfetto->id, 0);
    trace_words_message_id(perfetto->id, message);
    g_string_printf(text, "%s %s %s ", what, label, way);
    trace_perfetto_host(perfetto, text, peer);
    if (reason != NULL) {
        g_string_append_printf(text, ": %s", reason);
    }
    perfetto_writer_note(perfetto->writer, perfetto->id->str, text->str);
}

/* Shows a fault as a slice. Each line of the plan has its own track, because
 * faults may overlap. */
static void
on_fault(TracePerfetto *perfetto, const Fact *fact)
{
    bool fresh;
    TracePerfettoSlot *slot =
        trace_perfetto_slot(perfetto->faults, fact->value, &fresh);
    bool lasts = fact->fault_kind > 0 && fact->fault_kind < FAULT_KIND_COUNT &&
                 (fault_kind_needs((FaultKind)fact->fault_kind) & FAULT_FOR);
    PerfettoEvent event = {.at = perfetto->at,
                           .track =
                               trace_perfetto_uuid(TRACK_FAULT, fact->value),
                           .type = PERFETTO_INSTANT,
                           .category = "fault"};

    if (fresh) {
        trace_perfetto_track(perfetto, TRACK_FAULT, fact->value, 0, "faults");
    }
    if (slot->open) {
        trace_perfetto_end(perfetto, TRACK_FAULT, fact->value);
        slot->open = false;
    }
    if (fact->kind == FACT_FAULT ||
        (fact->kind == FACT_RELEASE && fact->fault_kind != 0)) {
        g_autofree char *name =
            fault_names_add(perfetto->groups, fact->text ?: "");

        event.name = name;
        event.type = lasts ? PERFETTO_SLICE_BEGIN : PERFETTO_INSTANT;
        slot->open = lasts;
        perfetto_writer_event(perfetto->writer, &event);
    }
}

static void
on_statement(TracePerfetto *perfetto, const Statement *statement, NodeId self)
{
    static const char *const roles[] = {"follower", "pre-candidate",
                                        "candidate", "leader"};
    const uint64_t *values = statement->values;
    TracePerfettoNode *host = &perfetto->hosts[self];

    switch (statement->kind) {
    case STATEMENT_ROLE:
        trace_perfetto_role(perfetto, self,
                            values[0] < G_N_ELEMENTS(roles) ? roles[values[0]]
                                                            : "?",
                            values[1]);
        break;
    case STATEMENT_COMMIT:
        if (host->commit != values[0]) {
            host->commit = values[0];
            trace_perfetto_count(perfetto, TRACK_COMMIT, self,
                                 (int64_t)values[0]);
        }
        break;
    case STATEMENT_LAST:
        trace_perfetto_last_index(perfetto, self, values[0]);
        break;
    case STATEMENT_CUT:
        trace_perfetto_last_index(perfetto, self,
                                  values[0] - MIN(values[0], 1));
        break;
    case STATEMENT_RECOVERED:
        trace_perfetto_last_index(perfetto, self, values[3]);
        break;
    case STATEMENT_RESTORED:
        trace_perfetto_last_index(perfetto, self,
                                  MAX(host->last_index, values[0]));
        break;
    default:
        break;
    }
}

static void
on_invoke(TracePerfetto *perfetto, const Effect *probe, NodeId client)
{
    const uint64_t *values = probe->probe.values;
    bool fresh;
    TracePerfettoSlot *slot =
        trace_perfetto_slot(perfetto->processes, values[0], &fresh);

    if (fresh) {
        g_string_truncate(perfetto->name, 0);
        trace_perfetto_host(perfetto, perfetto->name, client);
        g_string_append(perfetto->name, " operations");
        trace_perfetto_track(perfetto, TRACK_PROCESS, values[0], client,
                             perfetto->name->str);
    }
    tell_operation(perfetto, slot, "");
    slot->open = true;
    slot->since = perfetto->at;
    g_string_printf(
        perfetto->name, "%s ",
        companion_operation(values[1] & CLIENT_OPERATION_MAX)->name);
    if (probe->part_count > 0) {
        Slice key = slice_sub(probe->parts[0], 0, values[2]);

        trace_words_bytes(perfetto->name, key.data, key.size);
    }
    slot->operation = g_strdup(perfetto->name->str);
}

static void
on_outcome(TracePerfetto *perfetto, const Effect *probe)
{
    static const char *const outcomes[] = {"", "", " failed",
                                           " without an answer", " mismatch"};
    bool fresh;

    tell_operation(perfetto,
                   trace_perfetto_slot(perfetto->processes,
                                       probe->probe.values[0], &fresh),
                   outcomes[probe->probe.values[1] % G_N_ELEMENTS(outcomes)]);
}

static void
on_printed(TracePerfetto *perfetto, const Effect *probe, NodeId self)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(TRACK_HOST, self),
                           .type = PERFETTO_INSTANT,
                           .category = "printed"};
    g_autofree char *text = g_utf8_make_valid(
        (const char *)probe->parts[0].data, (gssize)probe->parts[0].size);

    event.name = g_strchomp(text);
    perfetto_writer_event(perfetto->writer, &event);
}

/* Shows the facts of a step that have words as one instant, with a note
 * each. */
static void
tell_facts(TracePerfetto *perfetto, const Effects *fx, NodeId self)
{
    PerfettoEvent event = {.at = perfetto->at,
                           .track = trace_perfetto_uuid(TRACK_HOST, self),
                           .type = PERFETTO_INSTANT,
                           .category = "fact"};
    unsigned count = 0;

    for (unsigned i = 0; i < fx->count; i++) {
        GString *says = g_string_truncate(perfetto->name, 0);
        const char *name = fx->items[i].kind == EFFECT_PROBE
                               ? trace_probe_says(says, &fx->items[i])
                               : NULL;

        if (name != NULL) {
            event.name = count == 0 ? name : event.name;
            g_string_prepend(g_string_prepend(says, ": "), name);
            g_string_printf(perfetto->id, "fact %u", ++count);
            perfetto_writer_note(perfetto->writer, perfetto->id->str,
                                 says->str);
        }
    }
    if (count > 0) {
        perfetto_writer_event(perfetto->writer, &event);
    }
}

/* Writes the operation when its outcome is known. */
static void
tell_operation(TracePerfetto *perfetto, TracePerfettoSlot *slot,
               const char *outcome)
{
    PerfettoEvent event = {.at = slot->since,
                           .track =
                               trace_perfetto_uuid(TRACK_PROCESS, slot->number),
                           .type = PERFETTO_SLICE_BEGIN,
                           .category = "operation"};

    if (!slot->open) {
        return;
    }
    g_string_printf(perfetto->name, "%s%s", slot->operation, outcome);
    event.name = perfetto->name->str;
    perfetto_writer_event(perfetto->writer, &event);
    trace_perfetto_end(perfetto, TRACK_PROCESS, slot->number);
    g_clear_pointer(&slot->operation, g_free);
    slot->open = false;
}

void
trace_perfetto_violation(TracePerfetto *perfetto, SimTime at, NodeId node,
                         const char *check, const char *message)
{
    uint64_t number = perfetto->violations++;
    PerfettoEvent event = {.at = at,
                           .track = trace_perfetto_uuid(TRACK_CHECK, number),
                           .type = PERFETTO_SLICE_BEGIN,
                           .category = "violation"};

    trace_perfetto_track(perfetto, TRACK_CHECK, number, 0, "checks");
    g_string_truncate(perfetto->name, 0);
    if (node != 0) {
        trace_perfetto_host(perfetto, perfetto->name, node);
        perfetto_writer_note(perfetto->writer, "node", perfetto->name->str);
    }
    g_string_printf(perfetto->name, "VIOLATED %s: %s", check, message);
    event.name = perfetto->name->str;
    perfetto_writer_event(perfetto->writer, &event);
    event = (PerfettoEvent){.at = MAX(perfetto->at, at + perfetto->at / 4),
                            .track = event.track,
                            .type = PERFETTO_SLICE_END};
    perfetto_writer_event(perfetto->writer, &event);
}

bool
trace_perfetto_finish(TracePerfetto *perfetto, GError **error)
{
    WholeFile *file = g_steal_pointer(&perfetto->file);

    trace_perfetto_settle(perfetto);
    for (NodeId node = 1; node <= perfetto->node_count; node++) {
        trace_perfetto_role(perfetto, node, NULL, 0);
    }
    trace_perfetto_settle(perfetto);
    for (unsigned i = 0; i < perfetto->faults->len; i++) {
        if (g_array_index(perfetto->faults, TracePerfettoSlot, i).open) {
            trace_perfetto_end(
                perfetto, TRACK_FAULT,
                g_array_index(perfetto->faults, TracePerfettoSlot, i).number);
        }
    }
    for (unsigned i = 0; i < perfetto->processes->len; i++) {
        tell_operation(
            perfetto, &g_array_index(perfetto->processes, TracePerfettoSlot, i),
            " under way");
    }
    trace_perfetto_free(perfetto);
    return whole_file_finish(file, error);
}

TracePerfetto *
trace_perfetto_new(const char *path, const TraceAbout *about, GError **error)
{
    WholeFile *file = whole_file_new(path, error);
    TracePerfetto *perfetto;

    if (file == NULL) {
        return NULL;
    }
    perfetto = g_new0(TracePerfetto, 1);
    perfetto->file = file;
    perfetto->writer = perfetto_writer_new(whole_file_stream(file));
    perfetto->node_count = about->node_count;
    perfetto->groups = about->groups;
    perfetto->host_count = about->node_count + about->client_count;
    perfetto->hosts = g_new0(TracePerfettoNode, about->node_count + 1);
    perfetto->faults = g_array_new(FALSE, FALSE, sizeof(TracePerfettoSlot));
    perfetto->processes = g_array_new(FALSE, FALSE, sizeof(TracePerfettoSlot));
    perfetto->arrivals = g_array_new(FALSE, FALSE, sizeof(SimTime));
    perfetto->label = trace_label_new();
    perfetto->name = g_string_new(NULL);
    perfetto->id = g_string_new(NULL);
    perfetto->messages = g_string_new(NULL);
    perfetto->last_sent = g_string_new(NULL);
    trace_perfetto_describe(perfetto, about);
    return perfetto;
}

void
trace_perfetto_free(TracePerfetto *perfetto)
{
    if (perfetto == NULL) {
        return;
    }
    whole_file_free(perfetto->file);
    perfetto_writer_free(perfetto->writer);
    g_free(perfetto->hosts);
    g_array_unref(perfetto->faults);
    for (unsigned i = 0; i < perfetto->processes->len; i++) {
        g_free(
            g_array_index(perfetto->processes, TracePerfettoSlot, i).operation);
    }
    g_array_unref(perfetto->processes);
    g_array_unref(perfetto->arrivals);
    trace_label_free(perfetto->label);
    g_string_free(perfetto->name, TRUE);
    g_string_free(perfetto->id, TRUE);
    g_string_free(perfetto->messages, TRUE);
    g_string_free(perfetto->last_sent, TRUE);
    g_free(perfetto);
}
