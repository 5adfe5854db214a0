/* SPDX-License-Identifier: Apache-2.0 */
/* The families of all protocols, and the violations they found. A record is
 * decoded once for all of them. Most kinds of facts and probes have no reader
 * or only one, so each kind has a list of its readers. */
#include "sim/checks/checks.h"

#include <stdarg.h>

#include "nodes/probes.h"
#include "sim/carriers/carrier.h"
#include "sim/checks/checks_answers.h"
#include "sim/checks/checks_leaders.h"
#include "sim/checks/checks_liveness.h"

/* Families that belong to no protocol. */
static const CheckFamily *const common[] = {&checks_leaders_family,
                                            &checks_liveness_family,
                                            &checks_answers_family, NULL};

#define FACT_KINDS    64u
#define MESSAGE_KINDS 64u

/* A family and what its make() returned. */
typedef struct Reader {
    const CheckFamily *family;
    void *state;
} Reader;

/* A list of readers. It ends with one without a family. NULL: there is none. */
typedef const Reader *Readers;

typedef struct Group {
    const CheckGroup *group;
    void *shared;
    Readers messages[MESSAGE_KINDS];
} Group;

struct Checks {
    unsigned node_count;
    const Expect *expect;
    SimTime at, alarm_at;
    uint64_t record;
    uint64_t facts_read, facts_discounted;
    char *idle;        /* or NULL */
    const Record *now; /* valid while the families read it */
    ClusterView cluster;
    ChecksTell tell, detail, headline; /* or NULL */
    void *story;
    GPtrArray *violations;
    bool settle, drawing, cut;
    GArray *all;    /* Reader: every family */
    GArray *groups; /* Group */
    Group *by_channel[CHANNEL_MAX + 1];
    Readers facts[FACT_KINDS], probes[PROBE_COUNT];
    Readers statements[STATEMENT_KINDS];
    Readers observers, synced, starters, alarmed, settlers, finishers, counters;
    Readers judges, drawers, describers, summarisers;
    GPtrArray *lists; /* the lists of the Readers above */
};

static void on_fact(Checks *checks, const Record *record, const Fact *fact);
static void on_send(Checks *checks, const Record *record, const Fact *fact);
static void on_input(Checks *checks, const Record *record, NodeId id);
COLD static void ring(Checks *checks);
COLD static void settle(Checks *checks);
static void add_families(Checks *checks, const CheckFamily *const *families,
                         void *shared);
static void list_readers(Checks *checks);
static void violation_free(void *data);

#define EACH_READER(reader, readers)                                           \
    for (Readers reader = (readers);                                           \
         (reader) != NULL && (reader)->family != NULL; (reader)++)

bool
checks_observe(Checks *checks, const Record *record)
{
    unsigned before = checks->violations->len;
    NodeId id = event_cell(record->event);
    bool of_node = record->input != NULL && id >= 1 && id <= checks->node_count;

    checks->at = event_at(record->event);
    checks->record++;
    checks->now = record;
    if (checks->at >= checks->alarm_at) {
        ring(checks);
    }
    cluster_view_observe(&checks->cluster, record);
    EACH_READER(reader, checks->observers)
    {
        reader->family->observe(reader->state, record);
    }
    if (of_node && record->input->kind == INPUT_SYNCED) {
        /* This comes before the facts, because they include the messages that
         * waited for the SYNC. */
        EACH_READER(reader, checks->synced)
        {
            reader->family->synced(reader->state, id,
                                   record->input->synced.token,
                                   record->input->synced.error);
        }
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        on_fact(checks, record, &record->facts[i]);
    }
    if (record->input != NULL) {
        on_input(checks, record, id);
    }
    if (checks->settle) {
        settle(checks);
    }
    if (record->death != NULL) {
        const CarrierDeath *death = record->death;

        checks_violate(checks, "crash", id, "%s",
                       death->text[0] != '\0' ? death->text
                                              : "the program died");
    }
    return checks->violations->len == before;
}

static void
on_fact(Checks *checks, const Record *record, const Fact *fact)
{
    bool of_node = fact->node >= 1 && fact->node <= checks->node_count;

    if (fact->kind == FACT_SEND) {
        if (of_node) {
            on_send(checks, record, fact);
        }
        return;
    }
    if (!of_node && fact->kind != FACT_FAULT && fact->kind != FACT_HEAL &&
        fact->kind != FACT_RELEASE) {
        return;
    }
    EACH_READER(reader, checks->facts[fact->kind])
    {
        reader->family->fact(reader->state, fact);
    }
}

/* Decodes a message once for all families. */
static void
on_send(Checks *checks, const Record *record, const Fact *fact)
{
    CheckMessage message = {.from = fact->node,
                            .to = link_peer(fact->link),
                            .now = record->input != NULL};
    Group *group = checks->by_channel[fact->channel];

    if (group == NULL || !group->group->decode(group->shared, fact, &message)) {
        return;
    }
    EACH_READER(reader, group->messages[message.kind])
    {
        reader->family->message(reader->state, &message);
    }
}

static void
on_input(Checks *checks, const Record *record, NodeId id)
{
    bool of_node = id >= 1 && id <= checks->node_count;

    if (of_node && record->input->kind == INPUT_START) {
        EACH_READER(reader, checks->starters)
        {
            reader->family->start(reader->state, id);
        }
    }
    for (unsigned i = 0; i < record->statement_count; i++) {
        const Statement *said = &record->statements[i];
        Readers by_probe =
            said->probe < PROBE_COUNT ? checks->probes[said->probe] : NULL;
        Readers by_kind = checks->statements[said->kind];

        if (by_probe == NULL && by_kind == NULL) {
            continue;
        }
        /* Of a client, only its operations are read. */
        if (!of_node && said->probe != PROBE_CLIENT_INVOKE &&
            said->probe != PROBE_CLIENT_OUTCOME) {
            continue;
        }
        /* No invariant can judge PROBE_BUGGIFY, or a role without a term. */
        checks->facts_read +=
            of_node && by_probe != NULL && said->probe != PROBE_BUGGIFY &&
            (said->probe != PROBE_ROLE || said->values[1] != 0);
        EACH_READER(reader, by_probe)
        {
            reader->family->probe(reader->state, id, said->values, said->probe);
        }
        EACH_READER(reader, by_kind)
        {
            reader->family->statement(reader->state, id, said);
        }
    }
}

static void
ring(Checks *checks)
{
    checks->alarm_at = SIM_NEVER;
    EACH_READER(reader, checks->alarmed)
    {
        reader->family->alarm(reader->state);
    }
}

static void
settle(Checks *checks)
{
    checks->settle = false;
    EACH_READER(reader, checks->settlers)
    {
        reader->family->settle(reader->state);
    }
}

void
checks_cut(Checks *checks)
{
    checks->cut = true;
}

bool
checks_whole(const Checks *checks)
{
    return !checks->cut && checks->violations->len == 0;
}

void
checks_finish(Checks *checks, SimTime at)
{
    checks->at = at;
    EACH_READER(reader, checks->finishers)
    {
        reader->family->finish(reader->state, at);
    }
    if (checks->expect->safety && checks_why_unjudged(checks) != NULL) {
        g_autofree char *text =
            g_strdup_printf("no invariant was judged: %s (nodes/probes.h)",
                            checks_why_unjudged(checks));

        checks_tell_idle(checks, text);
    }
}

unsigned
checks_results(const Checks *checks, CriterionResult *results)
{
    unsigned count = 0;

    EACH_READER(reader, checks->judges)
    {
        results[count] = (CriterionResult){0};
        reader->family->result(reader->state, &results[count++]);
    }
    return count;
}

uint64_t
checks_facts_read(const Checks *checks)
{
    return checks->facts_read -
           (checks_safe(checks) ? checks->facts_discounted : 0);
}

bool
checks_safe(const Checks *checks)
{
    static const char *const others[] = {"crash", "liveness", "unanswered",
                                         NULL};

    for (unsigned i = 0; i < checks->violations->len; i++) {
        const Violation *violation = checks->violations->pdata[i];

        if (!g_strv_contains(others, violation->check) &&
            !g_str_has_prefix(violation->check, "duty-") &&
            !g_str_has_prefix(violation->check, "step-")) {
            return false;
        }
    }
    return true;
}

const char *
checks_why_unjudged(const Checks *checks)
{
    if (checks_facts_read(checks) > 0 || !checks_safe(checks)) {
        return NULL;
    }
    if (checks->facts_discounted > 0) {
        return "no check can use the stated facts";
    }
    return (checks->cluster.stated & STATEMENT_BIT(STATEMENT_ROLE)) != 0
               ? "no node stated a term"
               : "no check got a fact";
}

void
checks_unobserve(Checks *checks, const void *family)
{
    Reader *kept = (Reader *)checks->observers;

    EACH_READER(reader, checks->observers)
    {
        if (reader->state != family) {
            *kept++ = *reader;
        }
    }
    *kept = (Reader){0};
}

void *
checks_family(const Checks *checks, const CheckFamily *family)
{
    for (unsigned i = 0; i < checks->all->len; i++) {
        if (g_array_index(checks->all, Reader, i).family == family) {
            return g_array_index(checks->all, Reader, i).state;
        }
    }
    g_assert_not_reached();
}

void
checks_read_fact(Checks *checks)
{
    checks->facts_read++;
}

void
checks_discount_facts(Checks *checks, uint64_t count)
{
    checks->facts_discounted += count;
}

const char *
checks_idle(const Checks *checks)
{
    return checks->idle;
}

void
checks_totals(const Checks *checks, MetricsEach function, void *data)
{
    EACH_READER(reader, checks->counters)
    {
        reader->family->totals(reader->state, function, data);
    }
}

void
checks_want_charts(Checks *checks)
{
    checks->drawing = true;
}

bool
checks_drawing(const Checks *checks)
{
    return checks->drawing;
}

Charts *
checks_draw(Checks *checks, SimTime end)
{
    Charts *charts = charts_new();

    EACH_READER(reader, checks->drawing ? checks->drawers : NULL)
    {
        reader->family->draw(reader->state, charts, end);
    }
    return charts;
}

void
checks_describe(const Checks *checks, GString *out)
{
    EACH_READER(reader, checks->describers)
    {
        reader->family->describe(reader->state, out);
    }
}

void
checks_summarise(const Checks *checks, GString *out)
{
    EACH_READER(reader, checks->summarisers)
    {
        reader->family->summarise(reader->state, out);
    }
}

const ClusterView *
checks_cluster(const Checks *checks)
{
    return &checks->cluster;
}

bool
checks_agree(const Checks *checks, NodeId id, uint64_t index)
{
    for (unsigned i = 0; i < checks->groups->len; i++) {
        const Group *group = &g_array_index(checks->groups, Group, i);

        if (group->group->agrees != NULL &&
            !group->group->agrees(group->shared, id, index)) {
            return false;
        }
    }
    return true;
}

bool
checks_compare(const Checks *checks)
{
    for (unsigned i = 0; i < checks->groups->len; i++) {
        const Group *group = &g_array_index(checks->groups, Group, i);

        if (group->group->compares != NULL &&
            group->group->compares(group->shared)) {
            return true;
        }
    }
    return false;
}

unsigned
checks_node_count(const Checks *checks)
{
    return checks->node_count;
}

const Expect *
checks_expect(const Checks *checks)
{
    return checks->expect;
}

SimTime
checks_now(const Checks *checks)
{
    return checks->at;
}

uint64_t
checks_record(const Checks *checks)
{
    return checks->record;
}

const uint64_t *
checks_last_said(const Checks *checks, uint32_t probe)
{
    for (unsigned i = checks->now->statement_count; i > 0; i--) {
        const Statement *said = &checks->now->statements[i - 1];

        if (said->probe == probe) {
            return said->values;
        }
    }
    return NULL;
}

void
checks_alarm(Checks *checks, SimTime at)
{
    checks->alarm_at = MIN(checks->alarm_at, at);
}

void
checks_settle(Checks *checks)
{
    checks->settle = true;
}

void
checks_listen(Checks *checks, ChecksTell function, void *story)
{
    checks->tell = function;
    checks->story = story;
}

void
checks_tell(const Checks *checks, const char *text)
{
    if (checks->tell != NULL) {
        checks->tell(checks->story, checks->at, text);
    }
}

void
checks_listen_ranks(Checks *checks, ChecksTell detail, ChecksTell headline)
{
    checks->detail = detail;
    checks->headline = headline;
}

void
checks_tell_detail(const Checks *checks, const char *text)
{
    if (checks->detail != NULL) {
        checks->detail(checks->story, checks->at, text);
    }
}

void
checks_tell_headline(const Checks *checks, SimTime at, const char *text)
{
    if (checks->headline != NULL) {
        checks->headline(checks->story, at, text);
    }
}

void
checks_tell_idle(Checks *checks, const char *text)
{
    g_free(checks->idle);
    checks->idle = g_strdup(text);
    checks_tell(checks, text);
}

void
checks_situate(Checks *checks, uint32_t situations)
{
    checks->cluster.situations = situations;
    checks->cluster.changes++;
}

const GPtrArray *
checks_violations(const Checks *checks)
{
    return checks->violations;
}

void
checks_violate(Checks *checks, const char *check, NodeId node,
               const char *format, ...)
{
    Violation *violation = g_new0(Violation, 1);
    va_list arguments;

    va_start(arguments, format);
    violation->message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    violation->check = check;
    violation->at = checks->at;
    violation->since = checks->at;
    violation->node = node;
    g_ptr_array_add(checks->violations, violation);
}

void
checks_since(Checks *checks, SimTime since)
{
    Violation *violation =
        checks->violations->pdata[checks->violations->len - 1];

    violation->since = since;
}

void
checks_date(Checks *checks, SimTime at)
{
    Violation *violation =
        checks->violations->pdata[checks->violations->len - 1];

    violation->at = violation->since = at;
}

static void
violation_free(void *data)
{
    Violation *violation = data;

    g_free(violation->message);
    g_free(violation);
}

Checks *
checks_new(unsigned node_count, const Expect *expect)
{
    static const Expect nothing = {.safety = true};
    Checks *checks = g_new0(Checks, 1);
    const Companion *companion;

    checks->node_count = node_count;
    checks->alarm_at = SIM_NEVER;
    checks->expect = expect != NULL ? expect : &nothing;
    checks->violations = g_ptr_array_new_with_free_func(violation_free);
    cluster_view_init(&checks->cluster, node_count);
    checks->all = g_array_new(FALSE, FALSE, sizeof(Reader));
    checks->groups = g_array_new(FALSE, TRUE, sizeof(Group));
    checks->lists = g_ptr_array_new_with_free_func(g_free);
    for (unsigned i = 0; (companion = companion_at(i)) != NULL; i++) {
        Group group = {.group = companion->checks};

        if (group.group != NULL) {
            group.shared =
                group.group->make != NULL ? group.group->make(checks) : NULL;
            g_array_append_val(checks->groups, group);
            add_families(checks, group.group->families, group.shared);
        }
    }
    add_families(checks, common, NULL);
    list_readers(checks);
    return checks;
}

static void
add_families(Checks *checks, const CheckFamily *const *families, void *shared)
{
    for (; *families != NULL; families++) {
        Reader reader = {*families, (*families)->make(checks, shared)};

        g_array_append_val(checks->all, reader);
    }
}

/* Returns true if @family reads the kind with this number. */
typedef bool (*Reads)(const CheckFamily *family, unsigned number);

static bool
reads_fact(const CheckFamily *family, unsigned number)
{
    return (family->facts >> number & 1) != 0;
}

static bool
reads_message(const CheckFamily *family, unsigned number)
{
    return (family->messages >> number & 1) != 0;
}

static bool
reads_probe(const CheckFamily *family, unsigned number)
{
    const uint32_t *probe = family->probes;

    while (probe != NULL && *probe != 0 && *probe != number) {
        probe++;
    }
    return probe != NULL && *probe != 0;
}

static bool
reads_statement(const CheckFamily *family, unsigned number)
{
    return (family->statements >> number & 1) != 0;
}

/* One of the functions that a family may have. */
enum {
    OBSERVE,
    SYNCED,
    START,
    ALARM,
    SETTLE,
    FINISH,
    TOTALS,
    RESULT,
    DRAW,
    DESCRIBE,
    SUMMARISE
};

static bool
has_function(const CheckFamily *family, unsigned number)
{
    const bool has[] = {
        [OBSERVE] = family->observe != NULL,
        [SYNCED] = family->synced != NULL,
        [START] = family->start != NULL,
        [ALARM] = family->alarm != NULL,
        [SETTLE] = family->settle != NULL,
        [FINISH] = family->finish != NULL,
        [TOTALS] = family->totals != NULL,
        [RESULT] = family->result != NULL,
        [DRAW] = family->draw != NULL,
        [DESCRIBE] = family->describe != NULL,
        [SUMMARISE] = family->summarise != NULL,
    };

    return has[number];
}

/* Returns the families from @first up to @end that are active and read the kind
 * with this number. */
static Readers
readers_of(Checks *checks, unsigned first, unsigned end, Reads reads,
           unsigned number)
{
    GArray *found = g_array_new(TRUE, TRUE, sizeof(Reader));
    Reader *list;

    for (unsigned i = first; i < end; i++) {
        Reader reader = g_array_index(checks->all, Reader, i);
        const CheckFamily *family = reader.family;

        if ((family->asked != NULL ? family->asked(checks->expect)
                                   : checks->expect->safety) &&
            reads(family, number)) {
            g_array_append_val(found, reader);
        }
    }
    if (found->len == 0) {
        g_array_free(found, TRUE);
        return NULL;
    }
    list = (Reader *)(void *)g_array_free(found, FALSE);
    g_ptr_array_add(checks->lists, list);
    return list;
}

static void
list_readers(Checks *checks)
{
    unsigned count = checks->all->len, first = 0;

    checks->observers = readers_of(checks, 0, count, has_function, OBSERVE);
    checks->synced = readers_of(checks, 0, count, has_function, SYNCED);
    checks->starters = readers_of(checks, 0, count, has_function, START);
    checks->alarmed = readers_of(checks, 0, count, has_function, ALARM);
    checks->settlers = readers_of(checks, 0, count, has_function, SETTLE);
    checks->finishers = readers_of(checks, 0, count, has_function, FINISH);
    checks->counters = readers_of(checks, 0, count, has_function, TOTALS);
    checks->judges = readers_of(checks, 0, count, has_function, RESULT);
    checks->drawers = readers_of(checks, 0, count, has_function, DRAW);
    checks->describers = readers_of(checks, 0, count, has_function, DESCRIBE);
    checks->summarisers = readers_of(checks, 0, count, has_function, SUMMARISE);
    for (unsigned i = 0; i < FACT_KINDS; i++) {
        checks->facts[i] = readers_of(checks, 0, count, reads_fact, i);
    }
    for (unsigned i = 1; i < STATEMENT_KINDS; i++) {
        checks->statements[i] =
            readers_of(checks, 0, count, reads_statement, i);
    }
    for (uint32_t i = 1; i < PROBE_COUNT; i++) {
        checks->probes[i] = readers_of(checks, 0, count, reads_probe, i);
    }
    for (unsigned i = 0; i < checks->groups->len; i++) {
        Group *group = &g_array_index(checks->groups, Group, i);
        unsigned end = first;

        while (group->group->families[end - first] != NULL) {
            end++;
        }
        for (unsigned kind = 0; kind < MESSAGE_KINDS; kind++) {
            group->messages[kind] =
                readers_of(checks, first, end, reads_message, kind);
        }
        if (group->group->decode != NULL) {
            checks->by_channel[group->group->channel] = group;
        }
        first = end;
    }
}

void
checks_free(Checks *checks)
{
    for (unsigned i = 0; i < checks->all->len; i++) {
        Reader reader = g_array_index(checks->all, Reader, i);

        reader.family->free(reader.state);
    }
    for (unsigned i = 0; i < checks->groups->len; i++) {
        Group *group = &g_array_index(checks->groups, Group, i);

        if (group->group->free != NULL) {
            group->group->free(group->shared);
        }
    }
    g_array_unref(checks->all);
    g_array_unref(checks->groups);
    g_ptr_array_unref(checks->lists);
    g_ptr_array_free(checks->violations, TRUE);
    cluster_view_clear(&checks->cluster);
    g_free(checks->idle);
    g_free(checks);
}
