/* SPDX-License-Identifier: Apache-2.0 */
/* Writes the folder: why.csv and faults.csv for the picture, why.json, and for
 * each point the plans of a future that failed and one that did not. */
#include <inttypes.h>
#include <json-glib/json-glib.h>
#include <string.h>

#include "sim/report/plot.h"
#include "sim/search/why_private.h"
#include "sim/util/git_ignore.h"
#include "sim/util/json_text.h"
#include "sim/util/own_files.h"
#include "sim/util/whole_dir.h"

static const char *const needs[] = {"needed", "unclear", "rare", "later"};

static bool write_text(const char *folder, const char *name, char *text,
                       GError **error);
static bool write_plans(const char *folder, const ForkedRuns *forks,
                        const OddsResult *result, GError **error);
static bool write_plan(const char *folder, const ForkedRuns *forks, SimTime at,
                       uint64_t salt, bool failing, GError **error);
static char *curve_csv(const OddsResult *result);
static char *faults_csv(const OddsResult *result);
static void append_share(GString *out, const OddsShare *share);
static char *plan_name(SimTime at, bool failing);
static char *example(const RunFolder *folder, const OddsResult *result);
static void json_points(JsonBuilder *json, const OddsResult *result);
static void json_faults(JsonBuilder *json, const OddsResult *result);
static void json_share(JsonBuilder *json, const char *name,
                       const OddsShare *share);

bool
failure_odds_write(const OddsOptions *options, const char *path,
                   const ForkedRuns *forks, const RunFolder *folder,
                   OddsResult *result, GError **error)
{
    WholeDir *dir = whole_dir_new(path, "why.json", error);
    g_autofree char *failure =
        g_strdup_printf("why %" PRIu64 " %s", result->seed, result->signature);
    const char *partial;
    bool good;

    if (dir == NULL) {
        return false;
    }
    partial = whole_dir_path(dir);
    git_ignore_folder(partial);
    g_strlcpy(result->out, path, sizeof(result->out));
    result->command = example(folder, result);
    good = write_text(partial, "why.csv", curve_csv(result), error) &&
           write_text(partial, "faults.csv", faults_csv(result), error) &&
           write_plans(partial, forks, result, error);
    if (good && !options->no_pictures && result->points->len > 0) {
        GError *wrong = NULL;
        unsigned judged = 0;
        g_autofree char *title =
            g_strdup_printf("%s, seed %" PRIu64, result->name, result->seed);

        for (unsigned i = 0; i < result->faults->len; i++) {
            judged += g_array_index(result->faults, OddsFault, i).need <=
                      ODDS_UNCLEAR;
        }
        /* The numbers are useful without a picture. */
        result->pictures =
            plot_why(partial, title, result->failed_at, judged, &wrong);
        if (!result->pictures && wrong->domain == G_FILE_ERROR) {
            /* An earlier folder may have pictures, so it is not replaced. */
            g_propagate_error(error, wrong);
            good = false;
        } else if (!result->pictures) {
            result->picture_error = g_strdup(wrong->message);
            g_error_free(wrong);
        }
    }
    good = good &&
           write_text(partial, "why.json", failure_odds_json(result), error);
    if (!good) {
        whole_dir_free(dir);
        return false;
    }
    own_files_add(partial, partial, (const char *[]){failure, NULL});
    return whole_dir_finish_result(dir, false, error);
}

/* Takes @text. */
static bool
write_text(const char *folder, const char *name, char *text, GError **error)
{
    g_autofree char *path = g_build_filename(folder, name, NULL);
    bool good = g_file_set_contents(path, text, -1, error);

    g_free(text);
    return good;
}

static bool
write_plans(const char *folder, const ForkedRuns *forks,
            const OddsResult *result, GError **error)
{
    bool good = true;

    for (unsigned i = 0; good && i < result->points->len; i++) {
        const OddsPoint *point = &g_array_index(result->points, OddsPoint, i);

        good =
            (point->failing == 0 || write_plan(folder, forks, point->at,
                                               point->failing, true, error)) &&
            (point->passing == 0 || write_plan(folder, forks, point->at,
                                               point->passing, false, error));
    }
    return good;
}

static bool
write_plan(const char *folder, const ForkedRuns *forks, SimTime at,
           uint64_t salt, bool failing, GError **error)
{
    ForkedRun run = {.at = at, .salt = salt};
    g_autoptr(Trial) trial = forked_runs_trial(forks, &run);
    g_autofree char *name = plan_name(at, failing);

    return write_text(folder, name, plan_text(trial->scenario->timed), error);
}

/* Returns a name such as "failing-SECONDS.yaml"; the caller owns it. */
static char *
plan_name(SimTime at, bool failing)
{
    g_autofree char *digits =
        g_strdup_printf("%" PRIu64 ".%09" PRIu64, at / SIM_S, at % SIM_S);
    size_t length = strlen(digits);

    while (digits[length - 1] == '0' && digits[length - 2] != '.') {
        digits[--length] = '\0';
    }
    return g_strdup_printf("%s-%ss.yaml", failing ? "failing" : "passing",
                           digits);
}

/* Returns the plan of the first future that fails after the failure became
 * likely, or "". */
static char *
example(const RunFolder *folder, const OddsResult *result)
{
    for (unsigned i = result->after; i < result->points->len; i++) {
        const OddsPoint *point = &g_array_index(result->points, OddsPoint, i);
        g_autofree char *name = plan_name(point->at, true);
        g_autofree char *path = g_build_filename(result->out, name, NULL);

        if (point->failing != 0) {
            return run_folder_command(folder, "run", path);
        }
    }
    return g_strdup("");
}

static char *
curve_csv(const OddsResult *result)
{
    GString *out = g_string_new("at_ns,futures,alike,other,low,high\n");

    for (unsigned i = 0; i < result->points->len; i++) {
        const OddsPoint *point = &g_array_index(result->points, OddsPoint, i);

        g_string_append_printf(out, "%" PRIu64 ",", point->at);
        append_share(out, &point->share);
        g_string_append_c(out, '\n');
    }
    return g_string_free(out, FALSE);
}

static char *
faults_csv(const OddsResult *result)
{
    GString *out = g_string_new(
        "line,at_ns,need,vanished,with_futures,with_alike,with_other,with_low,"
        "with_high,without_futures,without_alike,without_other,without_low,"
        "without_high,words,label\n");

    for (unsigned i = 0; i < result->faults->len; i++) {
        const OddsFault *fault = &g_array_index(result->faults, OddsFault, i);
        g_auto(GStrv) quoted = g_strsplit(fault->words, "\"", -1);
        g_autofree char *words = g_strjoinv("\"\"", quoted);

        g_string_append_printf(out, "%u,%" PRIu64 ",%s,%.4f,", fault->number,
                               fault->at, needs[fault->need], fault->vanished);
        append_share(out, &fault->with);
        g_string_append_c(out, ',');
        append_share(out, &fault->without);
        g_string_append_printf(out, ",\"%s\",\"", words);
        if (fault->number != 0) {
            g_string_append_printf(out, "%u: ", fault->number);
        }
        g_string_append_printf(out, "%s\"\n", words);
    }
    return g_string_free(out, FALSE);
}

static void
append_share(GString *out, const OddsShare *share)
{
    g_string_append_printf(out, "%u,%u,%u,%.4f,%.4f", share->futures,
                           share->alike, share->other, share->interval.low,
                           share->interval.high);
}

char *
failure_odds_json(const OddsResult *result)
{
    JsonBuilder *json = json_builder_new();
    g_autofree char *seed = g_strdup_printf("%" PRIu64, result->seed);

    json_builder_begin_object(json);
    MEMBER("scenario", string, result->name);
    MEMBER("seed", string, seed);
    MEMBER("signature", string, result->signature);
    MEMBER("failed_at_ns", int, (gint64)result->failed_at);
    json_points(json, result);
    json_builder_set_member_name(json, "became_likely");
    if (result->before != result->after) {
        json_builder_begin_object(json);
        MEMBER("after_ns", int,
               (gint64)g_array_index(result->points, OddsPoint, result->before)
                   .at);
        MEMBER(
            "by_ns", int,
            (gint64)g_array_index(result->points, OddsPoint, result->after).at);
        json_builder_end_object(json);
    } else {
        json_builder_add_null_value(json);
    }
    MEMBER("out_of_points", boolean, result->out_of_points);
    MEMBER("out_of_time", boolean, result->out_of_time);
    json_faults(json, result);
    if (result->faults_until != SIM_NEVER) {
        MEMBER("faults_until_ns", int, (gint64)result->faults_until);
    }
    MEMBER("runs", int, (gint64)result->runs);
    MEMBER("lost", int, result->lost);
    MEMBER("checked", int, result->checked);
    MEMBER("from_zero", boolean, result->from_zero);
    MEMBER("interrupted", boolean, result->interrupted);
    MEMBER("wall_ns", int, (gint64)result->wall_ns);
    MEMBER("cpu_ns", int, (gint64)result->cpu_ns);
    MEMBER("command", string, result->command);
    MEMBER("out", string, result->out);
    json_builder_end_object(json);
    return json_text(json);
}

static void
json_points(JsonBuilder *json, const OddsResult *result)
{
    json_text_array(json, "points");
    for (unsigned i = 0; i < result->points->len; i++) {
        const OddsPoint *point = &g_array_index(result->points, OddsPoint, i);
        g_autofree char *failing = plan_name(point->at, true);
        g_autofree char *passing = plan_name(point->at, false);

        json_builder_begin_object(json);
        MEMBER("at_ns", int, (gint64)point->at);
        json_share(json, "share", &point->share);
        if (point->failing != 0) {
            MEMBER("failing_plan", string, failing);
        }
        if (point->passing != 0) {
            MEMBER("passing_plan", string, passing);
        }
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}

static void
json_faults(JsonBuilder *json, const OddsResult *result)
{
    json_text_array(json, "faults");
    for (unsigned i = 0; i < result->faults->len; i++) {
        const OddsFault *fault = &g_array_index(result->faults, OddsFault, i);

        json_builder_begin_object(json);
        MEMBER("line", int, fault->number);
        MEMBER("words", string, fault->words);
        MEMBER("at_ns", int, (gint64)fault->at);
        MEMBER("need", string, needs[fault->need]);
        MEMBER("vanished", double, fault->vanished);
        json_share(json, "with", &fault->with);
        json_share(json, "without", &fault->without);
        json_builder_end_object(json);
    }
    json_builder_end_array(json);
}

static void
json_share(JsonBuilder *json, const char *name, const OddsShare *share)
{
    json_text_object(json, name);
    MEMBER("futures", int, share->futures);
    MEMBER("alike", int, share->alike);
    MEMBER("other", int, share->other);
    MEMBER("unjudged", int, share->unjudged);
    MEMBER("low", double, share->interval.low);
    MEMBER("high", double, share->interval.high);
    json_builder_end_object(json);
}
