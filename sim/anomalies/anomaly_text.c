/* SPDX-License-Identifier: Apache-2.0 */
/* Anomalies in words and as JSON. */
#include "sim/anomalies/anomaly_text.h"

#include <inttypes.h>

#include "sim/util/json_text.h"

static const AnomalyStep *
step_at(const Anomaly *anomaly, unsigned step)
{
    return &g_array_index(anomaly->steps, AnomalyStep,
                          step % anomaly->steps->len);
}

/* Returns the weakest levels that forbid one of @kinds, or an empty text. */
static char *
weakest_text(const Anomalies *anomalies, uint64_t kinds)
{
    g_autofree const char **names = anomaly_kind_weakest(
        anomalies_result(anomalies)->options.has_levels ? kinds : 0);

    return g_strjoinv(", ", (char **)(uintptr_t)names);
}

char *
anomaly_text_sentence(const Anomalies *anomalies, const Anomaly *anomaly)
{
    g_autofree char *level =
        weakest_text(anomalies, ANOMALY_BIT(anomaly->kind));

    return g_strdup_printf("%s%s%s%s: %s", anomaly_kind_name(anomaly->kind),
                           *level != '\0' ? " (not " : "", level,
                           *level != '\0' ? ")" : "", anomaly->message);
}

char *
anomaly_text_op(const Anomalies *anomalies, uint32_t number)
{
    const AnomalyOp *op = anomalies_op(anomalies, number);
    g_autofree char *process =
        history_process_text(op->process, op->process_name);

    if (op->end_line == 0) {
        return g_strdup_printf("T%u, process %s, line %" PRIu64 ", no end",
                               number, process, op->line);
    }
    return g_strdup_printf(
        "T%u, process %s, lines %" PRIu64 " to %" PRIu64 ", %s", number,
        process, op->line, op->end_line, history_type_text(op->outcome));
}

unsigned
anomaly_text_hidden(const Anomaly *anomaly, unsigned step)
{
    return step == ANOMALY_STEPS_SHOWN / 2 &&
                   anomaly->steps->len > ANOMALY_STEPS_SHOWN + 1
               ? anomaly->steps->len - ANOMALY_STEPS_SHOWN
               : 0;
}

SimTime
anomaly_text_time(const Anomalies *anomalies, const Anomaly *anomaly)
{
    SimTime latest = 0;

    for (unsigned i = 0; i < anomaly->steps->len; i++) {
        latest =
            MAX(latest, anomalies_op(anomalies, step_at(anomaly, i)->op)->time);
    }
    return latest;
}

static void
print_example(GString *out, const Anomalies *anomalies, const Anomaly *anomaly)
{
    g_autofree char *sentence = anomaly_text_sentence(anomalies, anomaly);

    g_string_append(out, sentence);
    if (anomaly->count > 1) {
        g_string_append_printf(out, " (and %" PRIu64 " more)",
                               anomaly->count - 1);
    }
    g_string_append_c(out, '\n');
    for (unsigned i = 0; i < anomaly->steps->len; i++) {
        unsigned hidden = anomaly_text_hidden(anomaly, i);
        const AnomalyStep *step = step_at(anomaly, i += hidden);
        g_autofree char *name = anomaly_text_op(anomalies, step->op);

        if (hidden > 0) {
            g_string_append_printf(out, "  ... %u more transactions\n", hidden);
        }
        g_string_append_printf(out, "  %s: %s\n", name,
                               anomalies_op(anomalies, step->op)->text);
        if (step->relation != NULL) {
            g_string_append_printf(out, "    before T%u (%s): %s\n",
                                   step_at(anomaly, i + 1)->op, step->relation,
                                   step->because);
        }
    }
}

void
anomaly_text_print(GString *out, const Anomalies *anomalies)
{
    const AnomalyResult *result = anomalies_result(anomalies);
    uint64_t allowed = result->found & ~result->options.forbidden;
    g_autofree char *levels = weakest_text(anomalies, result->found);
    const char *before = "found, but allowed: ";

    for (const Anomaly *anomaly = anomalies_next(anomalies, NULL);
         anomaly != NULL; anomaly = anomalies_next(anomalies, anomaly)) {
        print_example(out, anomalies, anomaly);
    }
    for (unsigned kind = 0; kind < ANOMALY_COUNT; kind++) {
        if (allowed & ANOMALY_BIT(kind)) {
            g_string_append_printf(out, "%s%s (%" PRIu64 ")", before,
                                   anomaly_kind_name(kind),
                                   result->examples[kind].count);
            before = ", ";
        }
    }
    g_string_append(out, allowed != 0 ? "\n" : "");
    if (*levels != '\0') {
        g_string_append_printf(out, "weakest level that fails: %s\n", levels);
    }
}

static void
json_step(JsonBuilder *json, const Anomalies *anomalies,
          const AnomalyStep *step)
{
    const AnomalyOp *op = anomalies_op(anomalies, step->op);

    json_builder_begin_object(json);
    MEMBER("number", int, step->op);
    MEMBER("operation", string, op->text);
    if (op->process_name != NULL) {
        MEMBER("process", string, op->process_name);
    } else {
        MEMBER("process", int, (gint64)op->process);
    }
    MEMBER("line", int, (gint64)op->line);
    MEMBER("end_line", int, (gint64)op->end_line);
    if (step->relation != NULL) {
        MEMBER("relation", string, step->relation);
        MEMBER("because", string, step->because);
    }
    json_builder_end_object(json);
}

void
anomaly_text_json(JsonBuilder *json, const Anomalies *anomalies)
{
    const AnomalyResult *result = anomalies_result(anomalies);
    g_autofree const char **levels =
        anomaly_kind_weakest(result->options.has_levels ? result->found : 0);

    json_text_array(json, "violations");
    for (const Anomaly *anomaly = anomalies_next(anomalies, NULL);
         anomaly != NULL; anomaly = anomalies_next(anomalies, anomaly)) {
        g_autofree char *sentence = anomaly_text_sentence(anomalies, anomaly);

        json_builder_begin_object(json);
        MEMBER("check", string, "anomaly");
        MEMBER("anomaly", string, anomaly_kind_name(anomaly->kind));
        MEMBER("message", string, sentence);
        json_text_array(json, "operations");
        for (unsigned i = 0; i < anomaly->steps->len; i++) {
            json_step(json, anomalies, step_at(anomaly, i));
        }
        json_builder_end_array(json);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    json_text_object(json, "anomalies");
    for (unsigned kind = 0; kind < ANOMALY_COUNT; kind++) {
        if (result->found & ANOMALY_BIT(kind)) {
            MEMBER(anomaly_kind_name(kind), int,
                   (gint64)result->examples[kind].count);
        }
    }
    json_builder_end_object(json);
    json_text_array(json, "weakest_failed");
    for (const char **level = levels; *level != NULL; level++) {
        json_builder_add_string_value(json, *level);
    }
    json_builder_end_array(json);
}
