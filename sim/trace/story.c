/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the story of a run. A line stays open while similar things happen
 * ("node 2 refused 14 requests"), and is written before the next one. It has
 * the times of the first and the last of them. */
#include "sim/trace/story.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <glib.h>

#include "nodes/client.h"
#include "nodes/cold.h"
#include "nodes/probes.h"
#include "sim/carriers/diversion.h"
#include "sim/companion/trace_words.h"
#include "sim/util/real_clock.h"
#include "sim/trace/fault_names.h"

/* So that STORY_LINES lines fit, each with its time. */
#define LINE_MAX_BYTES 134
#define STATEMENTS_TOLD                                                        \
    (STATEMENT_BIT(STATEMENT_ROLE) | STATEMENT_BIT(STATEMENT_REFUSED))

typedef enum LineKind {
    LINE_PLAIN,
    LINE_FAULT,
    LINE_REFUSAL,
    LINE_DETAIL,
    LINE_SUCCESS, /* a detail that comes after each fault */
    LINE_HEADLINE
} LineKind;

/* The lines to keep from a long story about a failure: the first and last ones,
 * and those before the failure began. */
#define ENDS   4u
#define BEFORE 8u

/* Without a failure, this many faults are kept before any other line. */
#define FAULTS_KEPT 8u

#define CONCLUSIONS_KEPT 12u

typedef struct Line {
    SimTime at;
    char *text;
    LineKind kind;
    bool kept; /* in the short story */
} Line;

/* Similar things that share an open line. */
typedef struct Several {
    uint64_t count;
    SimTime first, last;
} Several;

struct Story {
    unsigned conclusions;
    unsigned node_count;
    TraceGroups groups;
    SimTime now;
    GArray *lines;   /* Line, by time */
    unsigned newest; /* the place of the line that was added last */
    bool failed;     /* the failure is at line `centre` */
    unsigned centre;
    uint64_t *terms;    /* by node, from its latest statement */
    uint64_t *roles;    /* by node, from its latest statement */
    uint64_t *refused;  /* by node, since the last line about it */
    Several refusals;   /* of all nodes */
    Several unanswered; /* operations without an answer */
    bool silent;        /* no operation begun since silent_at has succeeded */
    SimTime silent_at;
    bool any_ok, any_headline;
    bool aloud;
    uint64_t began; /* real time */
};

static void on_end(Story *story, const RecordOperation *operation);
COLD static void on_fact(Story *story, const Fact *fact);
static void on_role(Story *story, NodeId id, const uint64_t *values);
static void tell(Story *story, SimTime at, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
static void count(Several *several, SimTime at);
static void tell_open(Story *story);
static void tell_refusals(Story *story);
static void tell_unanswered(Story *story);
static char *until(const Several *several, const char *word);
static void add_line(Story *story, SimTime at, const char *text);
static Line line_new(SimTime at, const char *sign, const char *text);
static Line *line_at(const Story *story, unsigned place);
static unsigned place_of(const Story *story, SimTime at);
static void mark(Story *story, LineKind kind);
static void put_gap(unsigned count, GString *out);
static void line_clear(void *line);

void
story_observe(Story *story, const Record *record)
{
    NodeId id = event_cell(record->event);
    const Statement *statement;
    unsigned at = 0;

    story->now = event_at(record->event);
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        on_fact(story, &record->facts[i]);
    }
    if (record->input == NULL && !record->client_gone) {
        return;
    }
    for (unsigned i = 0; i < record->operation_count; i++) {
        if (record->operations[i].ends &&
            record_requested(&record->operations[i])) {
            on_end(story, &record->operations[i]);
        }
    }
    while ((statement = record_next_statement(record, STATEMENTS_TOLD, &at)) !=
           NULL) {
        if (statement->kind == STATEMENT_ROLE) {
            on_role(story, id, statement->values);
        } else {
            story->refused[id]++;
            count(&story->refusals, story->now);
        }
    }
}

static void
on_role(Story *story, NodeId id, const uint64_t *values)
{
    bool leads = values[0] == PROBE_ROLE_LEADER;
    uint64_t term = leads ? values[1] : story->terms[id];
    char words[40] = "";

    if (leads || story->roles[id] == PROBE_ROLE_LEADER) {
        if (term != 0) {
            g_snprintf(words, sizeof words,
                       leads ? " of term %" PRIu64 : " (term %" PRIu64 ")",
                       term);
        }
        tell(story, story->now, "node %u%s %s%s", id,
             trace_words_member(story->groups, id),
             leads ? "is elected leader" : "no longer leads", words);
    }
    story->terms[id] = values[1];
    story->roles[id] = values[0];
}

/* An answer that was on its way when a fault began does not prove that the
 * service is available. */
static void
on_end(Story *story, const RecordOperation *operation)
{
    const uint64_t *values = operation->probe->probe.values;
    SimTime began = operation->began;

    if (values[1] == CLIENT_INFO) {
        count(&story->unanswered, story->now);
    }
    if (!record_served(operation)) {
        return;
    }
    if (!story->any_ok) {
        tell(story, story->now, "the first operation succeeds");
        mark(story, LINE_DETAIL);
    } else if (story->silent && began >= story->silent_at) {
        tell(story, story->now,
             "a new operation succeeds, %.3f s after the last fault or heal",
             (double)(story->now - story->silent_at) / 1e9);
        mark(story, LINE_SUCCESS);
    }
    story->silent = story->silent && began < story->silent_at;
    story->any_ok = true;
}

static void
on_fact(Story *story, const Fact *fact)
{
    const char *member = trace_words_member(story->groups, fact->node);
    g_autofree char *named = NULL;

    switch (fact->kind) {
    case FACT_FAULT:
        named = fault_names_add(story->groups, fact->text);
        tell(story, story->now, "fault %" PRIu64 ": %s", fact->value, named);
        mark(story, LINE_FAULT);
        story->silent = true;
        story->silent_at = story->now;
        break;
    case FACT_HEAL:
        tell(story, story->now, "fault %" PRIu64 " (%s) ends", fact->value,
             fact->text);
        story->silent = true;
        story->silent_at = story->now;
        break;
    case FACT_LOST:
        if (fact->offset > 0) {
            named = g_strdup_printf(", and %" PRIu64 " change%s of folders",
                                    fact->offset, fact->offset > 1 ? "s" : "");
        }
        tell(story, story->now,
             "node %u%s lost %" PRIu64 " un-synced bytes and %" PRIu64
             " files with its power%s%s%s",
             fact->node, member, fact->size, fact->value, named ?: "",
             fact->file != NULL ? "; this hit " : "", fact->file ?: "");
        break;
    case FACT_DAMAGE:
        tell(story, story->now,
             "the disk of node %u%s no longer holds what it acknowledged: %s",
             fact->node, member, fact->text);
        break;
    case FACT_CRASH:
        if (fact->node <= story->node_count) {
            story->roles[fact->node] = 0;
        }
        if (fact->value == FACT_CRASH_LATE) {
            tell(story, story->now,
                 "%s %u%s did not stop in time and is killed",
                 trace_words_host(fact->node, story->node_count), fact->node,
                 member);
        }
        break;
    case FACT_RESTART:
        if (fact->value > 1) {
            tell(story, story->now, "%s %u%s is back, start number %" PRIu64,
                 trace_words_host(fact->node, story->node_count), fact->node,
                 member, fact->value);
            mark(story, LINE_DETAIL);
        }
        break;
    case FACT_HALT:
        if (fact->node <= story->node_count) {
            story->roles[fact->node] = 0;
        }
        tell(story, story->now, "%s %u%s halts: %s",
             trace_words_host(fact->node, story->node_count), fact->node,
             member, fact->text != NULL ? fact->text : "");
        break;
    default:
        break;
    }
}

void
story_set_groups(Story *story, TraceGroups groups)
{
    g_autoptr(GString) line = g_string_new("groups:");
    bool several = groups.count > 1 && !groups.items[1].clients;

    story->groups = groups;
    for (unsigned i = 0; i < groups.count; i++) {
        const NodeGroup *group = &groups.items[i];
        char sort = group->clients ? 'c' : 'n';

        g_string_append_printf(line, "%s%s%s %c%u", i > 0 ? "," : "",
                               group->name[0] != '\0' ? " " : "", group->name,
                               sort, group->first);
        if (group->count > 1) {
            g_string_append_printf(line, "..%c%u", sort,
                                   group->first + group->count - 1);
        }
        g_string_append(line, group->outside ? " (outside)" : "");
    }
    if (several || trace_words_any_group(groups)) {
        story_headline(story, 0, line->str);
    }
}

void
story_tell(void *story, SimTime at, const char *text)
{
    tell(story, at, "%s", text);
}

void
story_conclude(void *self, SimTime at, const char *text)
{
    Story *story = self;

    story_tell(story, at, text);
    line_at(story, story->newest)->kept =
        story->conclusions++ < CONCLUSIONS_KEPT;
}

static void
count(Several *several, SimTime at)
{
    if (several->count++ == 0) {
        several->first = at;
    }
    several->last = at;
}

/* Writes the open lines, the earlier one first. */
static void
tell_open(Story *story)
{
    if (story->unanswered.first < story->refusals.first) {
        tell_unanswered(story);
        tell_refusals(story);
    } else {
        tell_refusals(story);
        tell_unanswered(story);
    }
}

static void
tell_refusals(Story *story)
{
    g_autoptr(GString) line = g_string_new("nodes that do not lead refuse ");
    g_autofree char *end = until(&story->refusals, " until");
    const char *sign = ":";

    if (story->refusals.count == 0) {
        return;
    }
    g_string_append_printf(line, "requests%s", end);
    for (unsigned id = 1; id <= story->node_count; id++) {
        if (story->refused[id] > 0) {
            g_string_append_printf(line, "%s n%u %" PRIu64, sign, id,
                                   story->refused[id]);
            sign = ",";
            story->refused[id] = 0;
        }
    }
    add_line(story, story->refusals.first, line->str);
    mark(story, LINE_REFUSAL);
    story->refusals = (Several){0};
}

static void
tell_unanswered(Story *story)
{
    g_autofree char *end = until(&story->unanswered, ", the last at");
    uint64_t operations = story->unanswered.count;
    g_autofree char *line =
        g_strdup_printf("%" PRIu64 " operation%s without an answer%s",
                        operations, operations == 1 ? " ends" : "s end", end);

    if (operations > 0) {
        add_line(story, story->unanswered.first, line);
        story->unanswered = (Several){0};
    }
}

/* Returns @word and the time of the last of several things, or "" if it is the
 * same as that of the first. */
static char *
until(const Several *several, const char *word)
{
    return several->last == several->first
               ? g_strdup("")
               : g_strdup_printf("%s %.3f s", word,
                                 (double)several->last / 1e9);
}

static void
tell(Story *story, SimTime at, const char *format, ...)
{
    va_list arguments;
    g_autofree char *text = NULL;

    tell_open(story);
    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    add_line(story, at, text);
}

static void
add_line(Story *story, SimTime at, const char *text)
{
    g_autoptr(GString) line = g_string_new(NULL);
    Line told;

    trace_words_text(line, text, strlen(text));
    told = line_new(at, " ", line->str);
    story->newest = place_of(story, at);
    g_array_insert_val(story->lines, story->newest, told);
    if (story->aloud) {
        fprintf(diversion_error(), "%9.3f s  real %.3f s  %s\n",
                (double)at / 1e9,
                (double)(real_clock_now() - story->began) / 1e9, line->str);
        fflush(diversion_error());
    }
}

static Line
line_new(SimTime at, const char *sign, const char *text)
{
    const char *cut = strlen(text) > LINE_MAX_BYTES ? "..." : "";
    int size = LINE_MAX_BYTES - (int)strlen(cut);

    /* A part of a number would name another node. */
    while (*cut != '\0' && size > 0 && g_ascii_isdigit(text[size])) {
        size--;
    }
    return (Line){.at = at,
                  .text = g_strdup_printf("%s %9.3f s  %.*s%s\n", sign,
                                          (double)at / 1e9, size, text, cut)};
}

/* Sets the kind of the newest line. */
static void
mark(Story *story, LineKind kind)
{
    line_at(story, story->newest)->kind = kind;
}

void
story_detail(void *story, SimTime at, const char *text)
{
    story_tell(story, at, text);
    mark(story, LINE_DETAIL);
}

/* Returns the place for a line of time @at. */
static unsigned
place_of(const Story *story, SimTime at)
{
    unsigned place = story->lines->len;

    while (place > 0 && line_at(story, place - 1)->at > at) {
        place--;
    }
    return place;
}

void
story_headline(void *self, SimTime at, const char *text)
{
    Story *story = self;

    story_tell(story, at, text);
    mark(story, LINE_HEADLINE);
    story->any_headline = true;
}

void
story_centre(Story *story, SimTime at, const char *text)
{
    unsigned place;

    tell_open(story);
    place = place_of(story, at);
    if (text[0] != '\0') {
        Line line = line_new(at, ">", text);

        g_array_insert_val(story->lines, place, line);
    }
    story->failed = true;
    story->centre = place;
}

static Line *
line_at(const Story *story, unsigned place)
{
    return &g_array_index(story->lines, Line, place);
}

/* Removes lines of @kind while the story has more than @most, the earliest
 * first. Returns their number. */
static unsigned
drop(Story *story, LineKind kind, unsigned most)
{
    unsigned count = story->lines->len, centre = story->centre, dropped = 0;

    for (unsigned i = 0; i < count; i++) {
        Line line = *line_at(story, i);

        line_at(story, i)->text = NULL;
        if (line.kind == kind && count - dropped > most) {
            line_clear(&line);
            dropped++;
            story->centre -= i < centre;
        } else {
            *line_at(story, i - dropped) = line;
        }
    }
    g_array_set_size(story->lines, count - dropped);
    return dropped;
}

/* Keeps only the last success, which says how long the service worked. Returns
 * the number of the others. */
static unsigned
drop_successes(Story *story)
{
    for (unsigned i = story->lines->len; i-- > 0;) {
        if (line_at(story, i)->kind == LINE_SUCCESS) {
            line_at(story, i)->kind = LINE_DETAIL;
            break;
        }
    }
    return drop(story, LINE_SUCCESS, STORY_LINES);
}

/* Keeps up to @most more lines of @kind, or of any kind for LINE_PLAIN, from
 * both ends inwards. Returns their number. */
static unsigned
keep_outer(Story *story, unsigned most, LineKind kind)
{
    unsigned count = story->lines->len, kept = 0;

    for (unsigned i = 0; i < count && kept < most; i++) {
        Line *line = line_at(story, i % 2 == 0 ? i / 2 : count - 1 - i / 2);

        if (!line->kept && (line->kind == kind || kind == LINE_PLAIN)) {
            line->kept = true;
            kept++;
        }
    }
    return kept;
}

static void
choose_lines(Story *story)
{
    unsigned count = story->lines->len, kept = 0;

    if (story->failed && count > STORY_LINES) {
        unsigned most = STORY_LINES - 2 * ENDS;
        unsigned first = MAX(story->centre, ENDS + BEFORE) - BEFORE;
        unsigned from = MIN(first, count - ENDS - most);

        while (kept < most) {
            line_at(story, from + kept++)->kept = true;
        }
    } else {
        kept = keep_outer(story, FAULTS_KEPT, LINE_FAULT);
        kept += keep_outer(story, STORY_LINES - kept, LINE_HEADLINE);
    }
    keep_outer(story, STORY_LINES - kept, LINE_PLAIN);
}

void
story_until(const Story *story, SimTime at, GString *out)
{
    for (unsigned i = 0; i < story->lines->len; i++) {
        if (line_at(story, i)->at <= at || line_at(story, i)->kept) {
            g_string_append(out, line_at(story, i)->text);
        }
    }
}

void
story_finish(Story *story, char *text, GString *all)
{
    g_autoptr(GString) out = g_string_new(NULL);
    unsigned dropped, details = 0, gap = 0;

    tell_open(story);
    for (unsigned i = 0; all != NULL && i < story->lines->len; i++) {
        g_string_append(all, line_at(story, i)->text);
    }
    if (story->any_headline && !story->failed &&
        story->lines->len > STORY_LINES) {
        details = drop(story, LINE_REFUSAL, 0);
        details += drop(story, LINE_DETAIL, 0);
        details += drop(story, LINE_SUCCESS, 0);
    } else if (story->failed && story->lines->len > STORY_LINES) {
        details = drop_successes(story);
        details += details > 0 ? drop(story, LINE_REFUSAL, STORY_LINES) : 0;
    }
    dropped = drop(story, LINE_REFUSAL, STORY_LINES);
    choose_lines(story);
    for (unsigned i = 0; i < story->lines->len; i++) {
        if (line_at(story, i)->kept) {
            put_gap(gap, out);
            g_string_append(out, line_at(story, i)->text);
            gap = 0;
        } else {
            gap++;
        }
    }
    if (details > 0) {
        g_string_append_printf(
            out, "              ... and %u more with details ...\n", details);
    } else if (dropped > 0) {
        g_string_append_printf(
            out, "              ... and %u more about refused requests ...\n",
            dropped);
    }
    g_strlcpy(text, out->str, STORY_SIZE);
    g_array_unref(story->lines);
    g_free(story->roles);
    g_free(story->terms);
    g_free(story->refused);
    g_free(story);
}

static void
put_gap(unsigned count, GString *out)
{
    if (count > 0) {
        g_string_append_printf(out, "              ... %u more ...\n", count);
    }
}

static void
line_clear(void *line)
{
    g_free(((Line *)line)->text);
}

Story *
story_new(unsigned node_count, bool aloud)
{
    Story *story = g_new0(Story, 1);

    story->node_count = node_count;
    story->aloud = aloud;
    story->began = aloud ? real_clock_now() : 0;
    story->lines = g_array_new(FALSE, FALSE, sizeof(Line));
    g_array_set_clear_func(story->lines, line_clear);
    story->terms = g_new0(uint64_t, node_count + 1);
    story->roles = g_new0(uint64_t, node_count + 1);
    story->refused = g_new0(uint64_t, node_count + 1);
    return story;
}

char *
story_fault(const char *text, unsigned number)
{
    g_autofree char *start = g_strdup_printf(" s  fault %u: ", number);
    const char *line = strstr(text, start);

    if (line == NULL || strstr(text, " s  groups: ") == NULL) {
        return NULL;
    }
    line += strlen(start);
    return g_strndup(line, strcspn(line, "\n"));
}
