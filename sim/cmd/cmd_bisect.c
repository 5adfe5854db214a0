/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed bisect`: finds the first event in which two runs differ, and its
 * causes. */
#include <inttypes.h>
#include <json-glib/json-glib.h>
#include <stdio.h>
#include <string.h>

#include "sim/cmd/command.h"
#include "sim/run/bisect.h"
#include "sim/run/conditions/conditions.h"
#include "sim/util/build_id.h"
#include "sim/util/json_text.h"

static void name_files(const RunFolder *a, const RunFolder *b);
static GArray *differences_of(const RunFolder *sides[2]);
static void print_words(const RunFolder *sides[2], BisectOutcome outcome,
                        const GString *words);
static void print_json(const RunFolder *sides[2], BisectOutcome outcome,
                       const BisectPlace *place, const GString *words);
static void print_side(JsonBuilder *json, const char *name,
                       const BisectSide *side);
static void print_step(JsonBuilder *json, const BisectStep *step);

int
cmd_bisect(int argc, char **argv)
{
    gboolean json = FALSE, quiet = FALSE;
    const GOptionEntry entries[] = {COMMAND_JSON(&json),
                                    COMMAND_QUIET(&quiet),
                                    {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(RunFolder) a = NULL;
    g_autoptr(RunFolder) b = NULL;
    g_autoptr(GString) words = g_string_new(NULL);
    BisectPlace place = {0};
    BisectOutcome outcome = BISECT_FAILED;
    g_autoptr(GError) error = NULL;
    char *operands[2];
    int status;

    if (!command_parse(&argc, &argv, "A B",
                       "seedbed bisect out/raft-partition/7 out/other/7",
                       entries, NULL, 2, 2, operands, &status)) {
        return status;
    }
    a = run_folder_load_for_trace(operands[0], &error);
    b = a != NULL ? run_folder_load_for_trace(operands[1], &error) : NULL;
    if (b != NULL) {
        outcome = bisect_folders(a, b, words, &place, &error);
    }
    if (error != NULL) {
        bisect_place_clear(&place);
        command_complain("bisect", "%s", error->message);
        return RUN_BAD_ARGUMENTS;
    }
    g_assert(a != NULL && b != NULL);
    if (json) {
        print_json((const RunFolder *[]){a, b}, outcome, &place, words);
    } else if (!quiet) {
        print_words((const RunFolder *[]){a, b}, outcome, words);
    }
    bisect_place_clear(&place);
    return outcome == BISECT_SAME ? 0 : 1;
}

static void
print_words(const RunFolder *sides[2], BisectOutcome outcome,
            const GString *words)
{
    g_autoptr(GArray) differences = differences_of(sides);

    for (unsigned i = 0; i < 2; i++) {
        char digest[DIGEST_TEXT_SIZE];

        digest_text(sides[i]->digest, digest);
        printf("%c  %s  %s, seed %" PRIu64 ", %s, %u worker%s: %s, %" PRIu64
               " event%s, %s\n",
               'A' + (int)i, digest, sides[i]->name, sides[i]->seed,
               sides[i]->isolation == ENGINE_PROCESS ? "process" : "inline",
               sides[i]->workers, sides[i]->workers == 1 ? "" : "s",
               run_verdict_name(sides[i]->verdict), sides[i]->events,
               sides[i]->events == 1 ? "" : "s", sides[i]->path);
    }
    if (differences->len > 0) {
        putchar('\n');
        name_files(sides[0], sides[1]);
        puts("differences from A to B:");
        conditions_print(stdout, differences, 2);
    } else if (outcome != BISECT_SAME) {
        puts("\nbuild, seed, options, scenario, plan and files are the same");
    }
    if (differences->len > 0 || outcome != BISECT_SAME) {
        putchar('\n');
    }
    fputs(outcome == BISECT_SAME ? "the same\n" : words->str, stdout);
}

/* Names the files that a user may want to compare as a whole. */
static void
name_files(const RunFolder *a, const RunFolder *b)
{
    if (build_id_file(a->scenario_path) != build_id_file(b->scenario_path)) {
        puts("the files scenario.yaml differ");
    }
    if (build_id_file(a->plan_path) != build_id_file(b->plan_path)) {
        puts("the files plan.yaml differ");
    }
}

/* Compares the conditions of the two runs. The caller owns the array. */
static GArray *
differences_of(const RunFolder *sides[2])
{
    g_autoptr(Conditions) a = conditions_of_run(sides[0]);
    g_autoptr(Conditions) b = conditions_of_run(sides[1]);

    return conditions_compare(a, b);
}

static void
print_json(const RunFolder *sides[2], BisectOutcome outcome,
           const BisectPlace *place, const GString *words)
{
    static const char *const names[] = {"a", "b"};
    JsonBuilder *json = json_builder_new();
    g_autoptr(GArray) differences = differences_of(sides);

    json_builder_begin_object(json);
    MEMBER("same", boolean, outcome == BISECT_SAME);
    for (unsigned i = 0; i < 2; i++) {
        char digest[DIGEST_TEXT_SIZE];

        digest_text(sides[i]->digest, digest);
        json_text_object(json, names[i]);
        MEMBER("folder", string, sides[i]->path);
        MEMBER("digest", string, digest);
        MEMBER("events", int, (gint64)sides[i]->events);
        json_builder_end_object(json);
    }
    conditions_json(json, "differences", differences);
    json_builder_set_member_name(json, "first_difference");
    if (outcome == BISECT_SAME) {
        json_builder_add_null_value(json);
    } else {
        json_builder_begin_object(json);
        if (place->event != 0) {
            MEMBER("event", int, (gint64)place->event);
            MEMBER("at_ns", int, (gint64)place->at);
            MEMBER("node", int, place->node);
        }
        MEMBER("after_event", int, (gint64)place->after_event);
        MEMBER("by_event", int, (gint64)place->by_event);
        for (unsigned i = 0; place->event != 0 && i < 2; i++) {
            print_side(json, names[i], &place->sides[i]);
        }
        MEMBER("words", string, words->str);
        json_builder_end_object(json);
    }
    json_builder_end_object(json);
    json_text_print(json);
}

/* Writes null if that side has ended. */
static void
print_side(JsonBuilder *json, const char *name, const BisectSide *side)
{
    json_builder_set_member_name(json, name);
    if (side->step_count == 0) {
        json_builder_add_null_value(json);
        return;
    }
    json_builder_begin_object(json);
    print_step(json, &side->steps[0]);
    json_text_array(json, "causes");
    for (unsigned i = 1; i < side->step_count; i++) {
        json_builder_begin_object(json);
        MEMBER("how", string, side->steps[i].how);
        print_step(json, &side->steps[i]);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
    MEMBER("from_start", boolean, side->from_start);
    json_builder_end_object(json);
}

static void
print_step(JsonBuilder *json, const BisectStep *step)
{
    g_auto(GStrv) lines =
        g_strsplit(step->lines != NULL ? step->lines->str : "", "\n", -1);

    MEMBER("event", int, (gint64)step->event);
    MEMBER("at_ns", int, (gint64)step->at);
    MEMBER("node", int, step->node);
    MEMBER("kind", string, step->kind);
    json_text_array(json, "lines");
    for (unsigned i = 0; lines[i] != NULL && lines[i][0] != '\0'; i++) {
        json_builder_add_string_value(json, lines[i]);
    }
    json_builder_end_array(json);
}
