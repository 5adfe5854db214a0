/* SPDX-License-Identifier: Apache-2.0 */
/* A fault is shown where it has struck. A request that comes twice is shown at
 * the write that does the harm, wherever it was held. A restart is shown at
 * the statement that then fails, or else at the first one of that route, or
 * else at the one beside the restart. */
#include "sim/seedbed_test/tries/run/try_lines.h"

#include <string.h>

#include "sim/util/json_read.h"
#include "sim/util/mask.h"

#define SAMPLES 3u /* so that any two are a majority */

static bool
has(JsonNode *node, const char *name, const char *text)
{
    return g_str_equal(json_read_text(node, name), text);
}

/* Says how well an exchange of the story fits the harm of @finding. */
static int
fit_of(JsonNode *finding, JsonNode *exchange)
{
    const char *name = json_read_text(exchange, "name");
    JsonNode *first = json_read_item(json_read_member(finding, "tables"), 0);
    /* Most kinds of `pairs` name a route. */
    const char *kind =
        first != NULL && g_str_has_suffix(json_read_text(finding, "kind"),
                                          json_read_text(finding, "route"))
            ? json_read_text(first, "table")
            : json_read_text(finding, "kind");
    g_autofree char *table = g_strndup(kind, strcspn(kind, ",#"));
    const char *word = strrchr(g_strdelimit(table, ".", ' '), ' ');

    if (has(finding, "part", "server-error")) {
        const char *error = json_read_text(finding, "error");

        return 2 * (*error &&
                    g_str_has_prefix(json_read_text(exchange, "answer_content"),
                                     error)) +
               !has(exchange, "fault", "");
    }
    return 2 * ((strcasestr(name, word + 1) != NULL) +
                word_list_has(word + 1, name)) +
           (strcasestr(name, "INSERT") == name &&
            strstr(json_read_text(finding, "what"), " gains ") != NULL);
}

/* Returns the first write that fits best, or NULL. */
static JsonNode *
write_of(JsonNode *finding, JsonNode *story)
{
    JsonNode *one, *best = NULL;

    for (unsigned i = 0; (one = json_read_item(story, i)) != NULL; i++) {
        if (!json_read_number(one, "of_test") &&
            (has(one, "role", "writes") || has(one, "role", "commits")) &&
            (best == NULL || fit_of(finding, one) > fit_of(finding, best))) {
            best = one;
        }
    }
    return best;
}

/* A query takes no part in a race unless the @story writes to its table. */
static bool
takes_part(JsonNode *story, JsonNode *read)
{
    g_auto(GStrv) parts =
        g_regex_split_simple("(?i) (?:FROM|JOIN) (?:\\S+\\.)?\\W?(\\w+)",
                             json_read_text(read, "name"), G_REGEX_RAW, 0);
    bool found = g_strv_length(parts) < 2;
    JsonNode *one;

    for (unsigned i = 0; (one = json_read_item(story, i)) != NULL; i++) {
        for (unsigned k = 1; k < g_strv_length(parts); k += 2) {
            found |= !has(one, "role", "reads") &&
                     !json_read_number(one, "of_test") &&
                     strstr(json_read_text(one, "name"), parts[k]) != NULL;
        }
    }
    return found;
}

/* If in a row the second request writes nothing, one of its last reads is the
 * check that stops it. Otherwise, the table of the harm decides. */
static int
weight_of(JsonNode *finding, JsonNode *read)
{
    JsonNode *one, *row = json_read_member(json_read_member(finding, "without"),
                                           "exchanges");
    int place = 0;

    for (unsigned i = 0; (one = json_read_item(row, i)) != NULL; i++) {
        if (json_read_number(one, "twin") != 2 ||
            json_read_number(one, "of_test")) {
            continue;
        }
        if (has(one, "role", "writes") || has(one, "role", "commits")) {
            return fit_of(finding, read);
        }
        place = has(one, "name", json_read_text(read, "name")) ? (int)i : place;
    }
    return 8 * place + fit_of(finding, read);
}

/* Returns a read that both twins pass before @write is committed, or NULL. */
static JsonNode *
read_of(JsonNode *finding, JsonNode *story, JsonNode *write)
{
    JsonNode *one, *other, *best = NULL;
    uint64_t committed = UINT64_MAX;

    for (unsigned i = 0; (one = json_read_item(story, i)) != NULL; i++) {
        if (has(one, "role", "commits") &&
            json_read_number(one, "twin") == json_read_number(write, "twin") &&
            has(one, "service", json_read_text(write, "service")) &&
            json_read_number(one, "number") >=
                json_read_number(write, "number")) {
            committed =
                MIN(committed, (uint64_t)json_read_number(one, "ended_ns"));
        }
    }
    for (unsigned i = 0; (one = json_read_item(story, i)) != write; i++) {
        for (unsigned k = 0;
             has(one, "role", "reads") && !json_read_number(one, "of_test") &&
             (other = json_read_item(story, k)) != NULL;
             k++) {
            if (json_read_number(one, "twin") +
                        json_read_number(other, "twin") ==
                    3 &&
                has(other, "name", json_read_text(one, "name")) &&
                (uint64_t)json_read_number(other, "ended_ns") < committed &&
                takes_part(story, one) &&
                (best == NULL ||
                 weight_of(finding, one) >= weight_of(finding, best))) {
                best = one;
            }
        }
    }
    return best;
}

/* Counts from 1. Returns 0 if @stack lacks @frame, which may be NULL. */
static unsigned
depth_of(JsonNode *stack, JsonNode *frame)
{
    for (unsigned i = 0; frame != NULL && json_read_item(stack, i); i++) {
        if (json_node_equal(json_read_item(stack, i), frame)) {
            return i + 1;
        }
    }
    return 0;
}

/* Returns the user's first frame in @stack that is neither in @file nor shared
 * by the stacks @a and @b, or NULL. */
static JsonNode *
first_frame(JsonNode *stack, JsonNode *a, JsonNode *b, const char *file)
{
    JsonNode *one;

    for (unsigned i = 0;
         (one = json_read_item(stack, i)) &&
         (!json_read_number(one, "own") || has(one, "file", file) ||
          (depth_of(a, one) && depth_of(b, one)));
         i++) {
    }
    return one;
}

/* Adds the stacks of different statements to @all. With @alike, they have the
 * verb of @request. In a long suite, the sample is near @request, as snapshots
 * only move forward. */
static void
add_sample(TryRuns *runs, const TryRequest *request, bool alike, JsonArray *all)
{
    const char *names[SAMPLES + 1] = {NULL};
    const TryRequest *requests = (const void *)runs->requests->data;
    TryMoment near = {0};

    for (unsigned i = 0; i < runs->requests->len; i++) {
        near = requests[i].moments[0].horizon ? request->moments[0] : near;
    }
    names[0] = !alike            ? NULL
               : *request->write ? request->write
                                 : request->statement;
    for (unsigned i = 0, n = alike, count = runs->requests->len;
         n < SAMPLES && i < 2 * count; i++) {
        TryRequest one = requests[i % count];
        const char *name = *one.write ? requests[i % count].write
                                      : requests[i % count].statement;
        SimTime at = one.moments[0].at;

        if (one.caller == request->caller && one.role != READER_PREPARES &&
            (one.service == request->service || i >= count) &&
            (alike ? !strncmp(one.statement, request->statement,
                              strcspn(one.statement, " ") + 1)
                   : !*one.write) &&
            at > near.before && at < (near.horizon ?: SIM_NEVER) &&
            !g_strv_contains(names, name)) {
            names[n++] = name;
            one.key += one.moments[0].before != near.before ? near.before : 0;
            one.moments[0].before = near.before ?: one.moments[0].before;
            json_array_add_element(all, try_runs_stack(runs, &one)
                                            ?: json_read_parse("[]"));
        }
    }
}

/* A line that sends most of a sample is in a wrapper. If the statements come to
 * it from another file, so is the rest of its file. A helper may send only one
 * verb, so the frames that are left meet a second sample. */
static void
skip_wrappers(TryRuns *runs, const TryRequest *request, JsonNode *stack)
{
    g_autoptr(JsonNode) all = json_read_parse("[]");
    JsonNode *inner = first_frame(stack, NULL, NULL, ""), *best = NULL;

    if (!json_read_number(inner, "is_source")) {
        return;
    }
    add_sample(runs, request, false, json_node_get_array(all));
    for (unsigned i = 0; i < SAMPLES * SAMPLES; i++) {
        JsonNode *a = json_read_item(all, i / SAMPLES);
        JsonNode *b = json_read_item(all, i % SAMPLES);
        JsonNode *sender = first_frame(a, NULL, NULL, "");
        JsonNode *caller = first_frame(a, a, b, "");
        const char *file = json_read_text(sender, "file");

        if (caller != NULL && caller != sender) {
            if (!has(caller, "file", file)) {
                best = first_frame(stack, a, b, file) ?: best;
            }
            best = best ?: first_frame(stack, a, b, "");
        }
    }
    best = best ?: inner;
    json_node_take_array(all, json_array_new());
    add_sample(runs, request, true, json_node_get_array(all));
    for (unsigned i = 0; i < SAMPLES; i++) {
        JsonNode *other = json_read_item(all, i);

        if (depth_of(other, best)) {
            JsonNode *caller = first_frame(stack, stack, other, "");

            best =
                depth_of(stack, caller) > depth_of(stack, best) ? caller : best;
        }
    }
    json_object_remove_member(json_node_get_object(inner), "is_source");
    json_object_set_int_member(json_node_get_object(best), "is_source", 1);
}

/* Adds the stack of @exchange, or else of the finding's own request. */
static void
add_stack(TryRuns *runs, JsonNode *finding, const char *member,
          JsonNode *exchange)
{
    JsonNode *named = json_read_member(finding, "request"), *stack;
    SimTime at = (SimTime)json_read_number(finding, "at_ns");
    SimTime before = json_read_number(finding, "horizon")
                         ? (SimTime)json_read_number(finding, "before_ns")
                         : 0;
    JsonNode *usual =
        json_read_member(json_read_member(finding, "without"), "exchanges");
    const TryRequest *best = NULL;
    TryRequest turn;

    for (unsigned i = 0, most = 0; i < runs->requests->len; i++) {
        const TryRequest *one = &g_array_index(runs->requests, TryRequest, i);
        bool of_route = has(named, "test_request", one->test_request);

        if (g_str_has_prefix(json_read_text(finding, "class"), "restart-")) {
            unsigned fit =
                (of_route && has(named, "statement", one->statement)) +
                4u * has(finding, "statement", one->statement) +
                2u * (one->test_request[0] != '\0' &&
                      one->role != READER_PREPARES &&
                      has(finding, "route", one->route));

            best = fit > most ? one : best;
            most = MAX(most, fit);
        } else if (exchange == NULL
                       ? of_route && has(named, "statement", one->statement) &&
                             (one->moments[0].at == at ||
                              one->moments[1].at == at ||
                              one->deliveries[0].at == at ||
                              one->deliveries[1].before == at)
                       : (of_route || one->test_request[0] == '\0') &&
                             has(exchange, "name", one->statement) &&
                             (best == NULL ||
                              (int64_t)one->moments[0].at <=
                                  MIN((int64_t)at,
                                      json_read_number(exchange,
                                                       "began_ns")))) {
            best = one;
        }
    }
    for (unsigned i = 0; has(finding, "class", "late") && i < runs->lates->len;
         i++) {
        const TryLate *late = &g_array_index(runs->lates, TryLate, i);

        if (best == NULL && late->moment.at == at) {
            turn = g_array_index(runs->requests, TryRequest, late->request);
            turn.moments[0] = late->moment;
            turn.key += at;
            best = &turn;
        }
    }
    /* To go back to an earlier test would cost a replay. */
    for (unsigned i = 0;
         exchange != NULL && best != NULL && best->moments[0].before < before &&
         json_read_item(usual, i);
         i++) {
        if (has(json_read_item(usual, i), "name", best->statement)) {
            turn = *best;
            turn.moments[0].before = before;
            turn.moments[0].at =
                (SimTime)json_read_number(json_read_item(usual, i), "began_ns");
            turn.key += turn.moments[0].at;
            best = &turn;
        }
    }
    if (best != NULL && (stack = try_runs_stack(runs, best)) != NULL) {
        skip_wrappers(runs, best, stack);
        json_object_set_member(json_node_get_object(finding), member, stack);
    }
}

void
try_lines_add(TryRuns *runs, JsonNode *finding)
{
    JsonNode *story =
        json_read_member(json_read_member(finding, "with"), "exchanges");
    JsonNode *write =
        word_list_has(json_read_text(finding, "class"), "twins again pairs")
            ? write_of(finding, story)
            : NULL;
    JsonNode *read = write != NULL ? read_of(finding, story, write) : NULL;

    add_stack(runs, finding, "stack", write);
    if (read != NULL &&
        (!has(finding, "class", "pairs") || fit_of(finding, read) > 0)) {
        add_stack(runs, finding, "other_stack", read);
        json_object_set_string_member(json_node_get_object(finding), "read",
                                      json_read_text(read, "name"));
        json_object_set_string_member(json_node_get_object(finding), "write",
                                      json_read_text(write, "name"));
    }
}

JsonNode *
try_lines_parse(const char *text)
{
    JsonNode *finding = json_read_parse(text), *frame;

    for (unsigned k = 0; k < 2; k++) {
        JsonNode *stack =
            json_read_member(finding, k ? "other_stack" : "stack");

        for (unsigned i = 0; (frame = json_read_item(stack, i)); i++) {
            mask_spare(json_read_text(frame, "path"));
        }
    }
    return finding;
}
