/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/trace/trace_steps.h"

#include <gio/gio.h>
#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/trace/host_states.h"
#include "sim/util/mask.h"
#include "sim/util/whole_file.h"

/* Lines that are kept at each end of a step. A recovery may have one for each
 * entry of a log. */
#define LINES_KEPT 40u
/* Bytes of text. They take about a fifth in the page. */
#define SIZE_MAX_KEPT ((size_t)40 << 20)
/* Slots of the table that leads from an input to the step that caused it. */
#define REQUESTS (1u << 18)

typedef struct Request {
    uint64_t key, step;
} Request;

struct TraceSteps {
    TraceText *text;
    HostStates *states;
    SimTime from, around;
    const char *note;
    GString *lines, *step;
    GQueue kept; /* char *, one for each step */
    size_t size;
    /* The last line about each value in the steps that were dropped. */
    GTree *before;
    bool dropped;
    size_t late_count, late_size; /* of the steps after `around` */
    bool ended;                   /* later steps are left out */
    Request requests[REQUESTS];
};

/* @kind is that of the input that answers the request. */
static Request *
request_of(TraceSteps *steps, InputKind kind, NodeId host, uint64_t id,
           uint64_t *key)
{
    *key = hash_pair((uint64_t)kind << 32 | host, id);
    return &steps->requests[*key % REQUESTS];
}

static Request *
note_request(TraceSteps *steps, const Record *record, InputKind kind,
             NodeId host, uint64_t id)
{
    uint64_t key;
    Request *request = request_of(steps, kind, host, id, &key);

    /* A message that was held or is sent again keeps its first step. */
    if (kind != INPUT_MESSAGE || request->key != key) {
        *request = (Request){key, record->number};
    }
    return request;
}

static void
note_requests(TraceSteps *steps, const Record *record)
{
    NodeId host = event_cell(record->event);

    for (unsigned i = 0; record->fx != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_TIMER) {
            Request *request = note_request(steps, record, INPUT_TIMER, host,
                                            effect->timer.id);

            /* While it waits for a SYNC, the earlier deadline may come. */
            request->step = effect->after == 0 ? request->step : 0;
        } else if (effect->kind == EFFECT_SYNC) {
            note_request(steps, record, INPUT_SYNCED, host, effect->sync.token);
        } else if (effect->kind == EFFECT_READ) {
            note_request(steps, record, INPUT_READ, host, effect->disk.token);
        } else if (effect->kind == EFFECT_SPAWN) {
            note_request(steps, record, INPUT_CHILD, host, effect->child.token);
        }
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        const Fact *fact = &record->facts[i];

        if (fact->kind == FACT_SEND || fact->kind == FACT_HELD) {
            note_request(steps, record, INPUT_MESSAGE, 0, fact->message);
        }
    }
}

/* Returns the step that asked for the input of @record, or 0. */
static uint64_t
cause_of(TraceSteps *steps, const Record *record)
{
    const Input *input = record->input;
    InputKind kind = input != NULL ? input->kind : INPUT_START;
    uint64_t key, id = kind == INPUT_MESSAGE  ? record->message
                       : kind == INPUT_TIMER  ? input->timer.id
                       : kind == INPUT_SYNCED ? input->synced.token
                       : kind == INPUT_READ   ? input->read.token
                       : kind == INPUT_CHILD  ? input->child.token
                                              : 0;
    const Request *request = request_of(
        steps, kind, kind == INPUT_MESSAGE ? 0 : event_cell(record->event), id,
        &key);

    return request->key == key ? request->step : 0;
}

static void
put_head(TraceSteps *steps, const Record *record)
{
    SimTime at = event_at(record->event);
    uint64_t cause = cause_of(steps, record);

    g_string_printf(steps->step, "#%" PRIu64 " %u %" PRIu64 ".%06" PRIu64,
                    record->number, event_cell(record->event), at / SIM_S,
                    at % SIM_S / SIM_US);
    g_string_append_printf(steps->step, record->input ? " %.6f" : " -",
                           record->input ? (double)record->input->now / 1e9
                                         : 0);
    g_string_append_printf(steps->step, cause != 0 ? " %" PRIu64 "\n" : " -\n",
                           record->number - cause);
}

static void
put_lines(TraceSteps *steps, const Record *record)
{
    unsigned count = 0, number = 0;

    g_string_truncate(steps->lines, 0);
    trace_text_record(steps->text, steps->lines, record);
    for (const char *at = steps->lines->str; (at = strchr(at, '\n')); at++) {
        count++;
    }
    for (const char *at = steps->lines->str, *end; (end = strchr(at, '\n'));
         at = end + 1, number++) {
        const char *words = memchr(at, ']', (size_t)(end - at));

        if (words != NULL &&
            (number < LINES_KEPT || number + LINES_KEPT >= count)) {
            /* The link to a message's arrival tells its delay, too. */
            const char *delay = g_strrstr_len(words, end - words, "; at +");
            const char *cut =
                delay != NULL && !memchr(delay, ',', (size_t)(end - delay))
                    ? delay
                    : end;

            g_string_append_len(steps->step, words + 1, cut - words - 1);
            g_string_append_c(steps->step, '\n');
        } else if (number == LINES_KEPT) {
            g_string_append_printf(steps->step, " ... %u more lines\n",
                                   count - 2 * LINES_KEPT);
        }
    }
    if (record->death != NULL) {
        g_string_append(steps->step, " the step did not end, so the fields "
                                     "are those from before it\n");
    }
    for (unsigned i = 0; i < record->fact_count; i++) {
        FactKind kind = record->facts[i].kind;

        if (kind == FACT_RESTART || kind == FACT_CRASH || kind == FACT_HALT) {
            g_string_append_printf(steps->step, "%c%u\n",
                                   kind == FACT_RESTART ? '^' : '~',
                                   record->facts[i].node);
        }
    }
}

static void
put_change(void *out, NodeId host, const char *name, const char *value)
{
    g_string_append_printf(out, "%c%u %s%s%s\n", value != NULL ? '=' : '-',
                           host, name, value != NULL ? "\t" : "", value ?: "");
}

/* Keeps only the values of @step, which it changes. */
static void
drop(TraceSteps *steps, char *step)
{
    char *rest = NULL;

    for (char *line = strtok_r(step, "\n", &rest); line != NULL;
         line = strtok_r(NULL, "\n", &rest)) {
        if (line[0] == '=') {
            g_tree_replace(
                steps->before,
                g_strndup(line + 1, (size_t)(strrchr(line, '\t') - line - 1)),
                g_strdup(line));
        } else if (line[0] == '-') {
            g_tree_remove(steps->before, line + 1);
        }
    }
    steps->dropped = true;
}

void
trace_steps_observe(TraceSteps *steps, const Record *record)
{
    bool wanted = event_at(record->event) >= steps->from;

    /* Steps after the time `around` displace at most half of the others. */
    steps->ended |= (steps->kept.length == TRACE_STEPS_MAX &&
                     steps->late_count >= TRACE_STEPS_MAX / 2) ||
                    steps->late_size >= SIZE_MAX_KEPT / 2;
    if (steps->ended) {
        return;
    }
    g_string_truncate(steps->step, 0);
    if (wanted) {
        put_head(steps, record);
        put_lines(steps, record);
    }
    note_requests(steps, record);
    host_states_observe(steps->states, record, put_change, steps->step);
    if (!wanted) {
        drop(steps, steps->step->str);
        return;
    }
    g_queue_push_tail(&steps->kept, g_strdup(steps->step->str));
    steps->size += strlen(steps->step->str);
    if (event_at(record->event) > steps->around) {
        steps->late_count++;
        steps->late_size += strlen(steps->step->str);
    }
    while (steps->kept.length > TRACE_STEPS_MAX ||
           steps->size > SIZE_MAX_KEPT) {
        g_autofree char *first = g_queue_pop_head(&steps->kept);

        steps->size -= strlen(first);
        drop(steps, first);
    }
}

/* Returns the lines before the first kept step. The caller owns them. */
static char *
beginning(const TraceSteps *steps)
{
    GString *out = g_string_new(NULL);

    if (steps->note != NULL) {
        g_string_append_printf(out, "!%s\n", steps->note);
    }
    g_string_append(out, steps->ended ? "!The last steps of the run are left "
                                        "out, because it failed long before.\n"
                                      : "");
    g_string_append(out, steps->dropped ? "#0 0 - - -\n" : "");
    for (GTreeNode *at = g_tree_node_first(steps->before); at != NULL;
         at = g_tree_node_next(at)) {
        g_string_append_printf(out, "%s\n",
                               (const char *)g_tree_node_value(at));
    }
    return g_string_free(out, FALSE);
}

bool
trace_steps_write(TraceSteps *steps, const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, TRACE_STEPS_FILE, NULL);
    g_autoptr(GZlibCompressor) gzip =
        g_zlib_compressor_new(G_ZLIB_COMPRESSOR_FORMAT_GZIP, 9);
    g_autoptr(GOutputStream) memory = g_memory_output_stream_new_resizable();
    g_autoptr(GOutputStream) out =
        g_converter_output_stream_new(memory, G_CONVERTER(gzip));
    g_autofree char *first = beginning(steps);
    GString *text = g_string_new(first);
    g_autofree char *masked = NULL;
    WholeFile *file;

    for (const GList *at = steps->kept.head; at != NULL; at = at->next) {
        g_string_append(text, at->data);
    }
    /* The page gets the file as it is. */
    masked = mask_text(g_string_free(text, FALSE));
    if (!g_output_stream_write_all(out, masked, strlen(masked), NULL, NULL,
                                   error) ||
        !g_output_stream_close(out, NULL, error) ||
        (file = whole_file_new(path, error)) == NULL) {
        return false;
    }
    (void)fwrite(
        g_memory_output_stream_get_data(G_MEMORY_OUTPUT_STREAM(memory)), 1,
        g_memory_output_stream_get_data_size(G_MEMORY_OUTPUT_STREAM(memory)),
        whole_file_stream(file));
    return whole_file_finish(file, error);
}

static int
by_text(const void *left, const void *right, G_GNUC_UNUSED void *user)
{
    return strcmp(left, right);
}

TraceSteps *
trace_steps_new(const TraceAbout *about, SimTime from, SimTime around,
                const char *note)
{
    TraceSteps *steps = g_new0(TraceSteps, 1);

    steps->text = trace_text_new(about);
    steps->states = host_states_new();
    steps->from = from;
    steps->around = around;
    steps->note = note;
    steps->lines = g_string_new(NULL);
    steps->step = g_string_new(NULL);
    steps->before = g_tree_new_full(by_text, NULL, g_free, g_free);
    return steps;
}

void
trace_steps_free(TraceSteps *steps)
{
    if (steps != NULL) {
        trace_text_free(steps->text);
        host_states_free(steps->states);
        g_string_free(steps->lines, TRUE);
        g_string_free(steps->step, TRUE);
        g_queue_clear_full(&steps->kept, g_free);
        g_tree_unref(steps->before);
        g_free(steps);
    }
}
