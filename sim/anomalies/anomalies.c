/* SPDX-License-Identifier: Apache-2.0 */
/* Pairs the events of a history, passes operations to the model, and keeps its
 * findings and its limits. */
#include <inttypes.h>
#include <string.h>

#include "nodes/hash.h"
#include "sim/anomalies/anomalies_private.h"
#include "sim/history/form.h"
#include "sim/util/mask.h"

#define TEXT_SIZE  200u   /* bytes of AnomalyOp.text */
#define TEST_STEPS 16384u /* between two tests of the limits */
/* Up to this memory limit, all items and nodes have numbers of 31 bits. */
#define MEMORY_MOST (UINT64_C(32) << 30)

/* A process. */
typedef struct Session {
    uint64_t client; /* see HISTORY_NEXT_PROCESS */
    uint32_t open;   /* the operation that is under way, or 0 */
    uint32_t last_ok;
    uint64_t key;      /* of the open operation */
    Bytes *invocation; /* of the open operation: its name, then its value */
    size_t name_size;
} Session;

bool
anomalies_reserve(Anomalies *anomalies, size_t size)
{
    AnomalyResult *result = &anomalies->result;
    const AnomalyLimits *limits = &anomalies->limits;
    size_t memory = anomalies->extra += size;
    bool too_large;

    for (unsigned i = 0; i < anomalies->tables->len; i++) {
        memory += item_table_size(anomalies->tables->pdata[i]);
    }
    too_large = memory > MIN(limits->memory, MEMORY_MOST);
    result->memory = MAX(result->memory, too_large ? memory - size : memory);
    if (!result->full && (too_large || (limits->stop != NULL &&
                                        limits->stop(limits->stop_data)))) {
        result->full = true;
        g_free(result->why);
        result->why = g_strdup_printf(
            "the %s limit was reached after %u operations, while %s",
            too_large ? "memory" : "time", anomalies->ops->count,
            anomalies->stage);
    }
    return !result->full;
}

bool
anomalies_work(Anomalies *anomalies, uint64_t steps)
{
    if ((anomalies->steps += steps) < TEST_STEPS) {
        return !anomalies->result.full;
    }
    anomalies->steps = 0;
    return anomalies_reserve(anomalies, 0);
}

/* Integers of 63 bits are odd words. Other terms are numbered. */
uint64_t
anomalies_word(Anomalies *anomalies, Slice term)
{
    g_autoptr(GString) plain = NULL;
    int64_t number;
    uint64_t hash;

    if (term_integer(term, &number) && number >= INT64_MIN / 2 &&
        number <= INT64_MAX / 2) {
        return anomalies_integer((uint64_t)number);
    }
    if (term_is_null(term)) {
        return 0;
    }
    /* history_print_value() has other escapes than form_read(). */
    if (memchr(term.data, '\\', term.size) != NULL) {
        FormReader reader = {.at = (const char *)term.data,
                             .end = (const char *)term.data + term.size};

        plain = g_string_new(NULL);
        if (form_read(&reader, plain)) {
            term = slice_of(plain->str, plain->len);
        }
    }
    hash = hash_bytes(term.data, term.size, 0);
    for (uint32_t attempt = 0;; attempt++) {
        uint32_t found = item_table_get(anomalies->words, attempt, hash);
        Slice *text = ITEM(anomalies->words, Slice, found);

        if (text->data == NULL) {
            *text = slice_of(g_string_chunk_insert_len(anomalies->texts,
                                                       (const char *)term.data,
                                                       (gssize)term.size),
                             term.size);
            anomalies->extra += term.size + 1;
        }
        if (term_equal(*text, term)) {
            return (uint64_t)found << 1;
        }
    }
}

/* Copies as many whole characters of @whole as fit @size bytes. */
static void
shorten(char *out, size_t size, Slice whole)
{
    g_autofree char *copy = NULL;
    Slice text = mask_bytes(whole, &copy);
    size_t kept = text.size < size ? text.size : size - sizeof("...");

    while (kept > 0 && kept < text.size && (text.data[kept] & 0xc0) == 0x80) {
        kept--;
    }
    memcpy(out, text.data, kept);
    g_strlcpy(out + kept, kept < text.size ? "..." : "", size - kept);
}

const char *
anomalies_show(Anomalies *anomalies, uint64_t word)
{
    char *text =
        anomalies
            ->shown[anomalies->shown_count++ % G_N_ELEMENTS(anomalies->shown)];

    if (word & 1) {
        g_snprintf(text, ANOMALY_SHOWN_SIZE, "%" PRId64, (int64_t)word >> 1);
    } else {
        shorten(text, ANOMALY_SHOWN_SIZE,
                word == 0 ? slice_text("null")
                          : *ITEM(anomalies->words, Slice, word >> 1));
    }
    return text;
}

bool
anomalies_refuse(Anomalies *anomalies, const char *format, ...)
{
    va_list arguments;

    g_free(anomalies->refusal);
    va_start(arguments, format);
    anomalies->refusal = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    return false;
}

static void
clear_step(void *step)
{
    g_free(((AnomalyStep *)step)->because);
}

void
anomalies_report(Anomalies *anomalies, AnomalyKind kind, uint32_t first,
                 uint32_t second, const char *format, ...)
{
    Anomaly *anomaly = &anomalies->result.examples[kind];
    AnomalyStep steps[] = {{.op = first}, {.op = second}};
    va_list arguments;

    g_assert(first != 0);
    if (anomaly->count++ > 0) {
        return;
    }
    anomalies->result.found |= ANOMALY_BIT(kind);
    anomaly->kind = kind;
    va_start(arguments, format);
    anomaly->message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    anomaly->steps = g_array_new(FALSE, FALSE, sizeof(AnomalyStep));
    g_array_set_clear_func(anomaly->steps, clear_step);
    g_array_append_vals(anomaly->steps, steps,
                        second != 0 && second != first ? 2 : 1);
}

static Slice
value_of(Anomalies *anomalies, const HistoryEvent *event)
{
    history_print_values(g_string_truncate(anomalies->value, 0), event);
    return slice_of(anomalies->value->str, anomalies->value->len);
}

/* Returns the word for the key of @event. Scripts write "" for none. */
static uint64_t
key_of(Anomalies *anomalies, const HistoryEvent *event)
{
    GString *text = g_string_truncate(anomalies->value, 0);

    if (!anomalies->result.options.model->by_key ||
        (event->key.kind == HISTORY_BYTES && event->key.bytes.size == 0)) {
        return 0;
    }
    history_print_value(text, &event->key);
    return anomalies_word(anomalies, slice_of(text->str, text->len));
}

static bool
begin_op(Anomalies *anomalies, uint32_t number, const HistoryEvent *event,
         uint64_t line)
{
    Session *session = ITEM(anomalies->sessions, Session, number);
    AnomalyCall call = {.function = event->function,
                        .key = key_of(anomalies, event)};
    GString *text = anomalies->value;

    call.value = value_of(anomalies, event);
    if (!anomalies->result.options.model->take(anomalies, &call)) {
        return false;
    }
    g_string_prepend_len(text, (const char *)event->function.data,
                         (gssize)event->function.size);
    session->invocation = bytes_copy(text->str, text->len);
    anomalies->extra += text->len;
    session->name_size = event->function.size;
    session->key = call.key;
    session->open = item_table_add(anomalies->ops);
    *op_at(anomalies, session->open) =
        (AnomalyOp){.process = session->client,
                    .process_name = event->process_name,
                    .line = line,
                    .time = event->time,
                    .began = anomalies->places++,
                    .ended = ANOMALY_NEVER,
                    .session = number,
                    .previous = session->last_ok,
                    .outcome = HISTORY_INFO};
    return true;
}

/* Passes the open operation of @session to the model. @answer is the value of
 * its ok, or null. */
static bool
end_op(Anomalies *anomalies, Session *session, Slice answer)
{
    const AnomalyModel *model = anomalies->result.options.model;
    AnomalyOp *op = op_at(anomalies, session->open);
    Slice all = slice_bytes(session->invocation);
    AnomalyCall call = {.op = session->open,
                        .ok = op->outcome == HISTORY_OK,
                        .failed = op->outcome == HISTORY_FAIL,
                        .answered = !term_is_null(answer),
                        .function = slice_sub(all, 0, session->name_size),
                        .key = session->key};
    char text[TEXT_SIZE];
    size_t size = 0;
    bool good;

    call.value =
        call.answered ? answer : slice_sub(all, session->name_size, all.size);
    if (!model->any_name) {
        shorten(text, TEXT_SIZE / 2, call.function);
        size = g_strlcat(text, " ", TEXT_SIZE);
    }
    shorten(text + size, TEXT_SIZE - size, call.value);
    op->text = g_string_chunk_insert(anomalies->texts, text);
    anomalies->extra += strlen(text) + 1;
    good = model->take(anomalies, &call);
    if (!good && anomalies->result.why == NULL) {
        /* The model may have taken a part of it, so it cannot finish. */
        anomalies->result.why =
            g_strdup_printf("line %" PRIu64 ": %s", op->end_line ?: op->line,
                            anomalies->refusal);
    }
    session->last_ok = call.ok ? session->open : session->last_ok;
    session->open = 0;
    anomalies->extra -= all.size;
    g_clear_pointer(&session->invocation, bytes_unref);
    (void)anomalies_work(anomalies, call.value.size);
    return good;
}

static uint32_t
session_of(Anomalies *anomalies, uint64_t process)
{
    ItemTable *sessions = anomalies->sessions;
    uint32_t count = sessions->count;
    uint32_t number = item_table_get(sessions, 0, process);

    if (number > count) {
        uint32_t before =
            process >= HISTORY_NEXT_PROCESS && process < HISTORY_NAMED_PROCESS
                ? item_table_find(sessions, 0, process - HISTORY_NEXT_PROCESS)
                : 0;

        ITEM(sessions, Session, number)->client =
            before != 0 ? ITEM(sessions, Session, before)->client : process;
    }
    return number;
}

static bool
add(Anomalies *anomalies, const HistoryEvent *event, uint64_t line)
{
    uint32_t number = session_of(anomalies, event->process);
    Session *session = ITEM(anomalies->sessions, Session, number);
    AnomalyOp *op = op_at(anomalies, session->open);
    bool begins = event->type == HISTORY_INVOKE;

    if (begins != (session->open == 0)) {
        g_autofree char *name =
            history_process_text(event->process, event->process_name);

        return begins ? anomalies_refuse(anomalies,
                                         "process %s invokes, and what it "
                                         "invoked on line %" PRIu64
                                         " has not ended",
                                         name, op->line)
                      : anomalies_refuse(anomalies,
                                         "process %s has nothing under way "
                                         "that could end with %s",
                                         name, history_type_text(event->type));
    }
    if (begins) {
        return begin_op(anomalies, number, event, line);
    }
    if (event->function.size > 0 && session->name_size > 0 &&
        !term_equal(event->function, slice_sub(slice_bytes(session->invocation),
                                               0, session->name_size))) {
        return anomalies_refuse(anomalies,
                                "found another f than that of the invocation "
                                "on line %" PRIu64,
                                op->line);
    }
    op->outcome = event->type;
    op->committed = event->type == HISTORY_OK;
    op->ended = op->committed ? anomalies->places++ : ANOMALY_NEVER;
    op->end_line = line;
    op->time = event->time;
    return end_op(anomalies, session,
                  op->committed ? value_of(anomalies, event)
                                : slice_text("null"));
}

bool
anomalies_add(Anomalies *anomalies, const HistoryEvent *event, uint64_t line,
              GError **error)
{
    if (anomalies_work(anomalies, 64) && !add(anomalies, event, line)) {
        g_set_error_literal(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                            anomalies->refusal);
        return false;
    }
    return true;
}

void
anomalies_finish(Anomalies *anomalies, bool whole)
{
    AnomalyResult *result = &anomalies->result;
    const char *nothing;

    for (uint32_t i = 1; i <= anomalies->sessions->count; i++) {
        Session *session = ITEM(anomalies->sessions, Session, i);

        if (session->open != 0 && result->why == NULL) {
            (void)end_op(anomalies, session, slice_text("null"));
        }
    }
    anomalies->stage = "comparing reads and writes";
    if (result->why != NULL || !anomalies_reserve(anomalies, 0)) {
        return;
    }
    nothing = result->options.model->finish(anomalies, whole);
    if (result->why == NULL) {
        result->why = g_strdup(nothing);
    }
}

const AnomalyResult *
anomalies_result(const Anomalies *anomalies)
{
    return &anomalies->result;
}

const AnomalyOp *
anomalies_op(const Anomalies *anomalies, uint32_t op)
{
    g_assert(op >= 1 && op <= anomalies->ops->count);
    return op_at(anomalies, op);
}

const Anomaly *
anomalies_next(const Anomalies *anomalies, const Anomaly *last)
{
    const AnomalyResult *result = &anomalies->result;
    uint64_t kinds = result->found & result->options.forbidden;
    const Anomaly *next = NULL;

    for (unsigned kind = 0; kind < ANOMALY_COUNT; kind++) {
        unsigned rank = anomaly_kind_rank(kind);

        if ((kinds & ANOMALY_BIT(kind)) != 0 &&
            (last == NULL || rank > anomaly_kind_rank(last->kind)) &&
            (next == NULL || rank < anomaly_kind_rank(next->kind))) {
            next = &result->examples[kind];
        }
    }
    return next;
}

ItemTable *
anomalies_table(Anomalies *anomalies, size_t item_size)
{
    ItemTable *table = item_table_new(item_size);

    g_ptr_array_add(anomalies->tables, table);
    return table;
}

Anomalies *
anomalies_new(const AnomalyOptions *options, const AnomalyLimits *limits)
{
    Anomalies *anomalies = g_new0(Anomalies, 1);

    anomalies->result.options = *options;
    anomalies->limits = *limits;
    anomalies->stage = "reading the history";
    anomalies->tables = g_ptr_array_new_with_free_func(item_table_free);
    anomalies->ops = anomalies_table(anomalies, sizeof(AnomalyOp));
    anomalies->sessions = anomalies_table(anomalies, sizeof(Session));
    anomalies->words = anomalies_table(anomalies, sizeof(Slice));
    anomalies->texts = g_string_chunk_new(16384);
    anomalies->value = g_string_new(NULL);
    anomalies->state = g_malloc0(options->model->size);
    options->model->begin(anomalies);
    return anomalies;
}

void
anomalies_free(Anomalies *anomalies)
{
    if (anomalies == NULL) {
        return;
    }
    for (uint32_t i = 1; i <= anomalies->sessions->count; i++) {
        bytes_unref(ITEM(anomalies->sessions, Session, i)->invocation);
    }
    for (unsigned kind = 0; kind < ANOMALY_COUNT; kind++) {
        g_free(anomalies->result.examples[kind].message);
        g_clear_pointer(&anomalies->result.examples[kind].steps, g_array_unref);
    }
    g_ptr_array_unref(anomalies->tables);
    g_string_chunk_free(anomalies->texts);
    g_string_free(anomalies->value, TRUE);
    g_free(anomalies->result.why);
    g_free(anomalies->refusal);
    g_free(anomalies->state);
    g_free(anomalies);
}
