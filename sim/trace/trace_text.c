/* SPDX-License-Identifier: Apache-2.0 */
/* Prints a record as a few lines: changes of the world, the input of the cell,
 * what it asked for, and what left it. A fact is printed when it happens. So an
 * effect that waits for a token is printed twice: when it was asked for ("after
 * #3"), and when it leaves. */
#include "sim/trace/trace_text.h"

#include <inttypes.h>
#include <string.h>

#include "sim/companion/trace_words.h"
#include "sim/trace/trace_fact.h"
#include "sim/trace/trace_line.h"
#include "sim/trace/trace_probe.h"
#include "sim/trace/trace_talk.h"
#include "sim/util/mask.h"
#include "sim/util/shell_word.h"

struct TraceText {
    TraceLine line;
};

static void print_input(TraceLine *line, const Record *record, NodeId self);
static void print_plain_input(TraceLine *line, const Input *input, NodeId self);
static void print_start(TraceLine *line, const Input *input, NodeId self);
static void print_link(TraceLine *line, const Record *record, NodeId self);
static void print_effect(TraceLine *line, const Input *input,
                         const Effect *effect, NodeId self);
static void print_child(TraceLine *line, const Input *input, NodeId self);
static void print_to_child(TraceLine *line, const Effect *effect, NodeId self);
static void print_waiting(TraceLine *line, const Effect *effect, NodeId self);

void
trace_text_record(TraceText *text, GString *out, const Record *record)
{
    TraceLine *line = &text->line;
    NodeId self = event_cell(record->event);
    unsigned count = record->fx != NULL ? record->fx->count : 0;
    unsigned first_change = count; /* of a file */
    const size_t start = out->len;
    g_autofree char *masked = NULL;

    line->out = out;
    line->at = event_at(record->event);
    for (unsigned i = 0; i < record->fact_count; i++) {
        if (trace_fact_is_of_the_world(record->facts[i].kind)) {
            trace_fact_print(line, &record->facts[i]);
        }
    }
    if (record->input != NULL) {
        print_input(line, record, self);
    }
    for (unsigned i = 0; i < count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind >= EFFECT_WRITE && effect->kind <= EFFECT_SYNC) {
            first_change = MIN(first_change, i);
        }
        if (effect->after == 0 &&
            (effect->kind != EFFECT_READ || i < first_change)) {
            print_effect(line, record->input, effect, self);
        }
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        if (!trace_fact_is_of_the_world(record->facts[i].kind)) {
            trace_fact_print(line, &record->facts[i]);
        }
    }
    /* These are printed after the changes that they wait for or read. */
    for (unsigned i = 0; i < count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->after != 0) {
            print_waiting(line, effect, self);
        } else if (effect->kind == EFFECT_READ && i > first_change) {
            print_effect(line, record->input, effect, self);
        }
    }
    (void)mask_bytes(slice_of(out->str + start, out->len - start), &masked);
    if (masked != NULL) {
        g_string_append(g_string_truncate(out, start), masked);
    }
    line->out = NULL;
}

static void
print_input(TraceLine *line, const Record *record, NodeId self)
{
    const Input *input = record->input;
    GString *out = line->out;

    switch (input->kind) {
    case INPUT_START:
        print_start(line, input, self);
        return;
    case INPUT_MESSAGE:
        trace_talk_message(line, record, self);
        return;
    case INPUT_LINK:
        print_link(line, record, self);
        return;
    default:
        break;
    }
    switch (input->kind) {
    case INPUT_TIMER:
        trace_line_timer(line, self, '<', input->timer.id);
        break;
    case INPUT_SYNCED:
        trace_line_token(line, self, '<', "synced", input->synced.token);
        trace_line_error(out, input->synced.error);
        break;
    case INPUT_READ:
        trace_line_token(line, self, '<', "read", input->read.token);
        g_string_append_printf(out, ": %zu bytes", input->read.bytes.size);
        trace_line_error(out, input->read.error);
        break;
    case INPUT_CHILD:
        print_child(line, input, self);
        break;
    default:
        print_plain_input(line, input, self);
        break;
    }
    g_string_append_c(out, '\n');
}

static void
print_plain_input(TraceLine *line, const Input *input, NodeId self)
{
    GString *out = line->out;

    trace_line_cell(line, self, '<');
    switch (input->kind) {
    case INPUT_ROOM:
        g_string_append_printf(
            out, "room on %s stream %s to ",
            trace_words_channel(link_channel(input->room.link)),
            trace_line_stream(input->room.link).text);
        trace_line_peer(line, link_peer(input->room.link));
        break;
    case INPUT_CONFIG:
        g_string_append_printf(out, "config, %zu bytes",
                               input->config.bytes.size);
        break;
    case INPUT_MEMORY:
        g_string_append_printf(out, "memory budget %" PRIu64 " bytes",
                               input->memory.budget);
        break;
    case INPUT_STOP:
        g_string_append(out, "stop");
        break;
    case INPUT_LOCAL:
        g_string_append_printf(out, "local from %s, %zu bytes",
                               trace_words_channel(input->local.from),
                               input->local.bytes.size);
        break;
    default:
        g_string_append_printf(out, "input %u", (unsigned)input->kind);
        break;
    }
}

static void
print_start(TraceLine *line, const Input *input, NodeId self)
{
    frames_drop_cell(line->frames, self);
    trace_line_cell(line, self, '<');
    g_string_append_printf(line->out, "start, incarnation %" PRIu64,
                           input->start.incarnation);
    for (unsigned i = 0; i < input->start.file_count; i++) {
        g_string_append(line->out, ", ");
        trace_words_text(line->out, input->start.files[i].name,
                         strnlen(input->start.files[i].name, FILE_NAME_MAX));
        g_string_append_printf(line->out, " +%" PRIu64,
                               input->start.files[i].size);
    }
    g_string_append_c(line->out, '\n');
}

static void
print_link(TraceLine *line, const Record *record, NodeId self)
{
    static const char *const states[] = {"link", "up", "down", "reset",
                                         "timed out"};
    LinkId link = record->input->link.link;
    unsigned state = (unsigned)record->input->link.state;

    frames_drop(line->frames, self, link);
    trace_line_open(line, trace_words_channel(link_channel(link)), self, '<');
    g_string_append_printf(line->out, "%s: stream %s %s ",
                           states[state < G_N_ELEMENTS(states) ? state : 0],
                           trace_line_stream(link).text,
                           (link & LINK_ACCEPTED) != 0 ? "from" : "to");
    trace_line_peer(line, record->peer != 0 ? record->peer : link_peer(link));
    g_string_append_c(line->out, '\n');
}

static void
print_effect(TraceLine *line, const Input *input, const Effect *effect,
             NodeId self)
{
    GString *out = line->out;

    switch (effect->kind) {
    case EFFECT_TIMER:
        g_assert(input != NULL); /* only probes come without a step */
        trace_line_timer(line, self, '>', effect->timer.id);
        if (effect->timer.at == SIM_NEVER) {
            g_string_append(out, " off");
        } else {
            g_string_append(out, " in ");
            trace_words_duration(out, effect->timer.at > input->now
                                          ? effect->timer.at - input->now
                                          : 0);
        }
        break;
    case EFFECT_READ:
        trace_line_token(line, self, '>', "read", effect->disk.token);
        g_string_append_printf(out, ": %s @%" PRIu64 " +%" PRIu64,
                               effect->disk.file, effect->disk.offset,
                               effect->disk.size);
        break;
    case EFFECT_OPEN:
    case EFFECT_CLOSE:
    case EFFECT_PAUSE:
        trace_line_open(line,
                        trace_words_channel(link_channel(effect->stream.link)),
                        self, '>');
        g_string_append_printf(out, "%s stream %s to ",
                               effect->kind == EFFECT_OPEN    ? "open"
                               : effect->kind == EFFECT_CLOSE ? "close"
                               : effect->stream.paused        ? "pause"
                                                              : "resume",
                               trace_line_stream(effect->stream.link).text);
        trace_line_peer(line, link_peer(effect->stream.link));
        break;
    case EFFECT_SPAWN:
    case EFFECT_SIGNAL:
        print_to_child(line, effect, self);
        break;
    case EFFECT_LOCAL:
        trace_line_cell(line, self, '>');
        g_string_append_printf(out, "local to %s, %zu bytes",
                               trace_words_channel(effect->local.to),
                               effects_parts_size(effect));
        break;
    case EFFECT_PROBE:
        trace_probe_print(line, effect, self);
        return;
    default:
        return; /* printed as the fact that it becomes */
    }
    g_string_append_c(out, '\n');
}

static void
print_child(TraceLine *line, const Input *input, NodeId self)
{
    Slice text = input->child.bytes;

    trace_line_token(line, self, '<', "child", input->child.token);
    if (input->child.exited) {
        g_string_append_printf(line->out, " exited with %d",
                               input->child.status);
        return;
    }
    g_string_append(line->out,
                    input->child.status == 2 ? " stderr" : " stdout");
    text.size -= text.size > 0 && text.data[text.size - 1] == '\n';
    trace_line_names(line->out, &text, 1);
}

/* Prints a SPAWN or a SIGNAL. */
static void
print_to_child(TraceLine *line, const Effect *effect, NodeId self)
{
    if (effect->kind == EFFECT_SIGNAL) {
        trace_line_open_token(line, self, '>', effect->child.token);
        g_string_append_printf(line->out, "signal %d to child #%" PRIu64,
                               effect->child.number,
                               trace_line_token_number(effect->child.token));
        return;
    }
    trace_line_token(line, self, '>', "spawn child", effect->child.token);
    g_string_assign(line->says, ":");
    for (unsigned i = 0; i < effect->part_count; i++) {
        g_autofree char *word = g_strndup((const char *)effect->parts[i].data,
                                          effect->parts[i].size);

        shell_word(line->says, word != NULL ? word : "");
    }
    trace_words_text(line->out, line->says->str, line->says->len);
}

/* Prints an effect that will be carried out when a token is durable. */
static void
print_waiting(TraceLine *line, const Effect *effect, NodeId self)
{
    static const char *const names[] = {
        "effect", "send",   "timer",  "write", "truncate", "allocate",
        "rename", "remove", "sync",   "read",  "open",     "close",
        "pause",  "spawn",  "signal", "local", "probe",    "halt"};
    unsigned kind = (unsigned)effect->kind;
    const char *file = NULL;

    switch (effect->kind) {
    case EFFECT_SEND:
        trace_talk_held(line, effect, self);
        break;
    case EFFECT_SPAWN:
    case EFFECT_SIGNAL:
        print_to_child(line, effect, self);
        break;
    case EFFECT_WRITE:
    case EFFECT_TRUNCATE:
    case EFFECT_ALLOCATE:
    case EFFECT_RENAME:
    case EFFECT_REMOVE:
    case EFFECT_READ:
        file = effect->disk.file;
        /* fall through */
    default:
        trace_line_open_token(line, self, '>', effect->after);
        g_string_append_printf(
            line->out, "%s%s%s", names[kind < G_N_ELEMENTS(names) ? kind : 0],
            file != NULL ? " " : "", file != NULL ? file : "");
        break;
    }
    g_string_append_printf(line->out, " after #%" PRIu64 "\n",
                           trace_line_token_number(effect->after));
}

TraceText *
trace_text_new(const TraceAbout *about)
{
    TraceText *text = g_new0(TraceText, 1);

    text->line.node_count = about->node_count;
    text->line.groups = about->groups;
    text->line.frames = frames_new();
    text->line.name = g_string_new(NULL);
    text->line.says = g_string_new(NULL);
    return text;
}

void
trace_text_free(TraceText *text)
{
    if (text != NULL) {
        frames_free(text->line.frames);
        g_string_free(text->line.name, TRUE);
        g_string_free(text->line.says, TRUE);
        g_free(text);
    }
}
