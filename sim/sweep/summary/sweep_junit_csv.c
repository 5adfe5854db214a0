/* SPDX-License-Identifier: Apache-2.0 */
/* Writes rows as XML and CSV one after the other, because there may be
 * millions. */
#include "sim/sweep/summary/sweep_junit_csv.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "nodes/csv_guard.h"
#include "sim/sweep/merge/merge.h"
#include "sim/sweep/database/results_private.h"
#include "sim/sweep/summary/sweep_known.h"
#include "sim/sweep/sweep_job.h"
#include "sim/util/mask.h"
#include "sim/util/whole_file.h"

/* The columns of the query for test cases. */
enum {
    CASE_VARIANT,
    CASE_SEED,
    CASE_VERDICT,
    CASE_CHECK,
    CASE_MESSAGE,
    CASE_SIGNATURE,
    CASE_WALL,
    CASE_AT,
    CASE_STALL,
    CASE_LIKE /* how many runs the case represents */
};

#define TAIL "</testsuite>\n</testsuites>\n"
#define CASE_COLUMNS                                                           \
    "SELECT variant, seed, verdict, failed_check, message, signature, "        \
    "wall_ns, failed_at_ns, (SELECT stall FROM explanations AS own"            \
    "  WHERE own.variant = runs.variant AND own.seed = runs.seed)"

static Results *open_folder(const SweepSummary *summary, GError **error);
static bool write_suite(FILE *stream, const SweepSummary *summary,
                        Results *results, GError **error);
static void write_properties(FILE *stream, const SweepSummary *summary,
                             const char *name);
static void write_head(FILE *stream, const char *name,
                       const uint64_t counts[RESULTS_VERDICT_COUNT],
                       double seconds);
static const char *whole_trouble(const SweepSummary *summary);
static void write_trouble(FILE *stream, const SweepSummary *summary,
                          const char *trouble);
static void write_error(FILE *stream, const char *name, const char *message,
                        const char *details);
static bool count_kinds(Results *results,
                        uint64_t counts[RESULTS_VERDICT_COUNT], GError **error);
static bool write_cases(FILE *stream, const SweepSummary *summary,
                        Results *results, const char *query, GError **error);
static void write_case(FILE *stream, const SweepSummary *summary,
                       sqlite3_stmt *row);
static void write_outcome(FILE *stream, const SweepSummary *summary,
                          sqlite3_stmt *row);
static char *escaped(const char *text);
static void write_field(FILE *stream, const char *text);

bool
sweep_export_junit(const SweepSummary *summary, const char *path,
                   GError **error)
{
    Results *results = open_folder(summary, error);
    WholeFile *file = results != NULL ? whole_file_new(path, error) : NULL;
    bool good = file != NULL &&
                write_suite(whole_file_stream(file), summary, results, error);

    results_close(results);
    if (!good) {
        whole_file_free(file);
        return false;
    }
    return whole_file_finish(file, error);
}

/* Begins a further suite, with a skipped case for each known failure. */
static void
write_known(FILE *stream, const GArray *all, const char *name)
{
    fprintf(stream,
            "</testsuite>\n<testsuite name=\"%s: known failures\" "
            "tests=\"%u\" failures=\"0\" errors=\"0\" skipped=\"%u\">\n",
            name, all->len, all->len);
    for (unsigned i = 0; i < all->len; i++) {
        const ResultsKnown *one = &g_array_index(all, ResultsKnown, i);
        g_autofree char *own = escaped(one->name), *why = escaped(one->reason);

        fprintf(stream,
                "<testcase classname=\"%s.known\" name=\"%s\">\n"
                "<skipped message=\"in %" PRIu64 " runs: %s\"/>\n</testcase>\n",
                name, own, one->runs, why);
    }
}

static bool
write_suite(FILE *stream, const SweepSummary *summary, Results *results,
            GError **error)
{
    static const char passes[] = CASE_COLUMNS
        ", 1 FROM runs WHERE verdict = 'pass' ORDER BY variant, seed < 0, seed";
    static const char failures[] =
        CASE_COLUMNS ", 1 FROM runs WHERE verdict <> 'pass'"
                     "  ORDER BY variant, seed < 0, seed";
    /* The test case for a kind of failure is its run with the fewest events. */
    static const char kinds[] =
        CASE_COLUMNS ", count(*), min(events) FROM runs WHERE verdict <> 'pass'"
                     "  GROUP BY verdict, signature ORDER BY count(*) DESC";
    uint64_t counts[RESULTS_VERDICT_COUNT];
    uint64_t passed = summary->counts[RESULTS_PASS], failed = 0;
    g_autofree char *name = escaped(summary->scenario);
    bool all = passed <= SWEEP_EXPORT_CASES_MAX;
    const char *trouble = whole_trouble(summary);
    bool each;

    memcpy(counts, summary->counts, sizeof(counts));
    for (unsigned i = RESULTS_VIOLATED; i < RESULTS_VERDICT_COUNT; i++) {
        failed += counts[i];
    }
    each = failed <= SWEEP_EXPORT_CASES_MAX;
    if (!each && !count_kinds(results, counts, error)) {
        return false;
    }
    counts[RESULTS_PASS] = all ? passed : 1;
    counts[RESULTS_ERROR] += trouble != NULL;
    write_head(stream, name, counts, (double)summary->outcome.wall_ns / 1e9);
    if (trouble != NULL) {
        write_trouble(stream, summary, trouble);
    }
    if (!all) {
        fprintf(stream,
                "<testcase classname=\"%s\" name=\"%" PRIu64
                " seeds that passed\"/>\n",
                name, passed);
    }
    if (!write_cases(stream, summary, results, each ? failures : kinds,
                     error) ||
        (all && !write_cases(stream, summary, results, passes, error))) {
        return false;
    }
    if (summary->properties->len > 0) {
        write_properties(stream, summary, name);
    }
    if (summary->known->len > 0) {
        write_known(stream, summary->known, name);
    }
    fputs(TAIL, stream);
    return true;
}

/* A sometimes may be false. */
static bool
has_failed(const Property *one)
{
    return one->failed > 0 && strcmp(one->kind, "sometimes") != 0;
}

/* Returns true if @one has a failure that is not known. */
static bool
is_broken(const SweepSummary *summary, const Property *one)
{
    bool found = !sweep_known_occurred(summary);

    for (unsigned i = 0; !found && i < summary->groups->len; i++) {
        const char *kind =
            g_array_index(summary->groups, ResultsGroup, i).signature;

        found = signature_is_named(kind, PROPERTIES_TEST, one->name) ||
                signature_is_named(kind, PROPERTIES_CHECK, one->name);
    }
    return found && has_failed(one);
}

static void
write_broken(FILE *stream, const SweepSummary *summary, const Property *one)
{
    const char *check = g_str_equal(one->kind, PROPERTIES_TEST)
                            ? PROPERTIES_TEST
                            : PROPERTIES_CHECK;
    g_autofree char *message = NULL, *command = NULL;

    for (unsigned i = 0; message == NULL && i < summary->groups->len; i++) {
        const ResultsGroup *group =
            &g_array_index(summary->groups, ResultsGroup, i);
        const SweepUnit unit = {group->fastest_variant, group->fastest_seed};

        if (signature_is_named(group->signature, check, one->name)) {
            g_autofree char *plain =
                sweep_job_command(summary->options, &unit, "run");

            message = escaped(group->message);
            command = escaped(plain);
        }
    }
    fprintf(stream,
            "<failure type=\"%s\" message=\"%s\">%s\nin %" PRIu64 " of %" PRIu64
            " runs\n%s</failure>\n",
            check, message ?: "failed", message ?: "failed", one->failed,
            sweep_summary_runs(summary), command ?: "");
}

/* Begins a second suite, with a case for each test and property. */
static void
write_properties(FILE *stream, const SweepSummary *summary, const char *name)
{
    const GArray *all = summary->properties;
    unsigned broken = 0, missed = 0;

    for (unsigned i = 0; i < all->len; i++) {
        const Property *one = &g_array_index(all, Property, i);

        broken += is_broken(summary, one);
        missed += !is_broken(summary, one) &&
                  (has_failed(one) || properties_is_missed(one));
    }
    fprintf(stream,
            "</testsuite>\n<testsuite name=\"%s: tests and properties\" "
            "tests=\"%u\" failures=\"%u\" errors=\"0\" skipped=\"%u\">\n",
            name, all->len, broken, missed);
    for (unsigned i = 0; i < all->len; i++) {
        const Property *one = &g_array_index(all, Property, i);
        g_autofree char *kind = escaped(one->kind), *own = escaped(one->name);

        fprintf(stream, "<testcase classname=\"%s.%s\" name=\"%s\">\n", name,
                kind, own);
        if (is_broken(summary, one)) {
            write_broken(stream, summary, one);
        } else if (has_failed(one)) {
            fputs("<skipped message=\"its failures are known\"/>\n", stream);
        } else if (properties_is_missed(one)) {
            fputs("<skipped message=\"it held in no run\"/>\n", stream);
        }
        fputs("</testcase>\n", stream);
    }
}

static void
write_head(FILE *stream, const char *name,
           const uint64_t counts[RESULTS_VERDICT_COUNT], double seconds)
{
    uint64_t cases = 0;

    for (unsigned i = 0; i < RESULTS_VERDICT_COUNT; i++) {
        cases += counts[i];
    }
    fprintf(stream,
            "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"
            "<testsuites name=\"Seedbed\">\n"
            "<testsuite name=\"%s\" tests=\"%" PRIu64 "\" failures=\"%" PRIu64
            "\" errors=\"%" PRIu64 "\" skipped=\"%" PRIu64
            "\" time=\"%.3f\">\n",
            name, cases, counts[RESULTS_VIOLATED], counts[RESULTS_ERROR],
            counts[RESULTS_UNKNOWN], seconds);
}

/* Returns why the sweep cannot pass even if all its runs do, or NULL. */
static const char *
whole_trouble(const SweepSummary *summary)
{
    const Merge *merge = summary->outcome.merge;

    for (unsigned i = 0; i < RATES_COUNT; i++) {
        if (summary->rates[i].out_of_band) {
            return "a rate of the links is outside the expected range";
        }
    }
    if (merge != NULL && !merge_is_complete(merge)) {
        return "the merge is incomplete";
    }
    if (merge != NULL && !merge_has_one_build(merge)) {
        return "the parts come from different builds";
    }
    if (summary->counts[RESULTS_PASS] == sweep_summary_runs(summary) &&
        results_unjudged(summary->criteria) != NULL) {
        return "no run judged one of the criteria";
    }
    return summary->outcome.interrupted       ? "the sweep was interrupted"
           : sweep_summary_runs(summary) == 0 ? "the sweep has no runs"
           : summary->doubt == NULL &&
                   sweep_summary_status(summary) == RUN_UNKNOWN
               ? "some runs have no verdict"
               : summary->doubt;
}

static void
write_trouble(FILE *stream, const SweepSummary *summary, const char *trouble)
{
    char *findings = NULL;
    size_t size;
    FILE *memory = open_memstream(&findings, &size);

    g_assert(memory != NULL);
    if (summary->outcome.merge != NULL) {
        merge_print(memory, summary->outcome.merge);
    }
    fclose(memory);
    write_error(stream, summary->scenario, trouble, findings);
    free(findings);
}

static void
write_error(FILE *stream, const char *name, const char *message,
            const char *details)
{
    g_autofree char *class = escaped(name);
    g_autofree char *head = escaped(message);
    g_autofree char *text = escaped(details);

    fprintf(stream,
            "<testcase classname=\"%s\" name=\"whole sweep\">\n"
            "<error type=\"sweep\" message=\"%s\">%s\n%s</error>\n"
            "</testcase>\n",
            class, head, head, text);
}

char *
sweep_export_no_verdict(const char *reason)
{
    const uint64_t counts[RESULTS_VERDICT_COUNT] = {[RESULTS_ERROR] = 1};
    char *text = NULL;
    size_t size;
    FILE *memory = open_memstream(&text, &size);

    g_assert(memory != NULL);
    write_head(memory, "seedbed", counts, 0);
    write_error(memory, "seedbed", reason, "");
    fputs(TAIL, memory);
    fclose(memory);
    return text;
}

char *
sweep_export_cases(const SweepSummary *summary, const GArray *cases)
{
    static const char *const tags[] = {NULL, "failure", "skipped", "error"};
    const SweepCase *all = (const void *)cases->data;
    uint64_t counts[RESULTS_VERDICT_COUNT] = {0};
    g_autofree char *suite = escaped(summary->scenario);
    char *xml = NULL;
    size_t size;
    FILE *memory = open_memstream(&xml, &size);

    g_assert(memory != NULL);
    for (unsigned i = 0; i < cases->len; i++) {
        counts[all[i].verdict]++;
    }
    write_head(memory, suite, counts, (double)summary->outcome.wall_ns / 1e9);
    for (unsigned i = 0; i < cases->len; i++) {
        g_autofree char *name = escaped(all[i].name),
                        *text = escaped(all[i].text);
        g_autofree char *message = escaped(all[i].message);
        const char *tag = tags[all[i].verdict];

        fprintf(memory, "<testcase classname=\"%s.%s\" name=\"%s\">\n", suite,
                all[i].group, name);
        if (tag != NULL) {
            fprintf(memory, "<%s message=\"%s\">%s</%s>\n", tag, message, text,
                    tag);
        }
        fputs("</testcase>\n", memory);
    }
    fputs(TAIL, memory);
    fclose(memory);
    return xml;
}

/* Counts the runs that did not pass, by verdict. */
static bool
count_kinds(Results *results, uint64_t counts[RESULTS_VERDICT_COUNT],
            GError **error)
{
    sqlite3_stmt *rows = results_prepare(
        results,
        "SELECT verdict, count(*) FROM (SELECT DISTINCT verdict, signature"
        "  FROM runs WHERE verdict <> 'pass') GROUP BY verdict",
        error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        for (unsigned i = RESULTS_VIOLATED; i < RESULTS_VERDICT_COUNT; i++) {
            if (strcmp(results_column(rows, 0),
                       results_verdict_text((ResultsVerdict)i)) == 0) {
                counts[i] = (uint64_t)sqlite3_column_int64(rows, 1);
            }
        }
    }
    return results_end(results, rows, error);
}

static bool
write_cases(FILE *stream, const SweepSummary *summary, Results *results,
            const char *query, GError **error)
{
    sqlite3_stmt *rows = results_prepare(results, query, error);

    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        write_case(stream, summary, rows);
    }
    return results_end(results, rows, error);
}

static void
write_case(FILE *stream, const SweepSummary *summary, sqlite3_stmt *row)
{
    unsigned variant = (unsigned)sqlite3_column_int64(row, CASE_VARIANT);
    const SweepVariant *of = &summary->options->variants[variant - 1];
    g_autofree char *name = escaped(summary->scenario);
    g_autofree char *variant_name = escaped(of->name);
    gint64 like = sqlite3_column_int64(row, CASE_LIKE);
    g_autofree char *more =
        like > 1 ? g_strdup_printf(" and %" G_GINT64_FORMAT " more like it",
                                   like - 1)
                 : g_strdup("");

    fprintf(stream,
            "<testcase classname=\"%s%s\" name=\"seed %" PRIu64 "%s%s%s%s\" "
            "time=\"%.3f\"",
            name, of->build == 'B' ? ".against" : "",
            (uint64_t)sqlite3_column_int64(row, CASE_SEED),
            variant_name[0] != '\0' ? " (" : "", variant_name,
            variant_name[0] != '\0' ? ")" : "", more,
            (double)sqlite3_column_int64(row, CASE_WALL) / 1e9);
    if (strcmp(results_column(row, CASE_VERDICT), "pass") == 0) {
        fputs("/>\n", stream);
        return;
    }
    fputs(">\n", stream);
    write_outcome(stream, summary, row);
    fputs("</testcase>\n", stream);
}

/* Returns the explanation for the case @row, which the caller owns. That of the
 * fastest run stands for its kind. Older builds explained each run. */
static char *
stall_of(const SweepSummary *summary, sqlite3_stmt *row)
{
    const char *kind = results_column(row, CASE_SIGNATURE);

    if (signature_guess(kind)[0] != '\0') {
        return g_strdup(results_column(row, CASE_STALL));
    }
    for (unsigned i = 0; i < summary->groups->len; i++) {
        const ResultsGroup *group =
            &g_array_index(summary->groups, ResultsGroup, i);

        if (strcmp(group->signature, kind) == 0 && group->stall[0] != '\0') {
            return g_strdup_printf("in its fastest run, seed %" PRIu64 ":\n%s",
                                   group->fastest_seed, group->stall);
        }
    }
    return g_strdup("");
}

static void
write_outcome(FILE *stream, const SweepSummary *summary, sqlite3_stmt *row)
{
    const char *verdict = results_column(row, CASE_VERDICT);
    const SweepUnit unit = {(unsigned)sqlite3_column_int64(row, CASE_VARIANT),
                            (uint64_t)sqlite3_column_int64(row, CASE_SEED)};
    g_autofree char *message = escaped(results_column(row, CASE_MESSAGE));
    g_autofree char *check = escaped(results_column(row, CASE_CHECK));
    g_autofree char *signature = escaped(results_column(row, CASE_SIGNATURE));
    g_autofree char *lines = stall_of(summary, row);
    g_autofree char *stall = escaped(lines);
    g_autofree char *plain = sweep_job_command(summary->options, &unit, "run");
    g_autofree char *command = escaped(plain);

    if (strcmp(verdict, "violated") == 0) {
        fprintf(stream,
                "<failure type=\"%s\" message=\"%s\">%s\nat %.9f s\n%s\n%s%s"
                "</failure>\n",
                check, message, message,
                (double)sqlite3_column_int64(row, CASE_AT) / 1e9, signature,
                stall, command);
    } else if (strcmp(verdict, "error") == 0) {
        /* Some viewers show the attribute, others the text. */
        fprintf(stream,
                "<error type=\"simulator\" message=\"%s\">%s\n%s</error>\n",
                message, message, command);
    } else {
        fprintf(stream, "<skipped message=\"unknown: %s\"/>\n", message);
    }
}

/* Escapes @text. Characters that XML forbids, even as references, are
 * replaced. */
static char *
escaped(const char *text)
{
    g_autofree char *valid = mask_text(g_utf8_make_valid(text, -1));

    for (char *at = valid; *at != '\0'; at++) {
        if ((unsigned char)*at < ' ' && *at != '\n' && *at != '\t') {
            *at = '?';
        } else if (strncmp(at, "\xef\xbf\xbe", 3) == 0 ||
                   strncmp(at, "\xef\xbf\xbf", 3) == 0) {
            at[2] = '\xbd'; /* U+FFFE and U+FFFF become U+FFFD */
        }
    }
    return g_markup_escape_text(valid, -1);
}

bool
sweep_export_csv(const SweepSummary *summary, const char *path, GError **error)
{
    Results *results = open_folder(summary, error);
    WholeFile *file = results != NULL ? whole_file_new(path, error) : NULL;
    sqlite3_stmt *rows =
        file != NULL
            ? results_prepare(results,
                              "SELECT build, name AS variant_name, runs.*"
                              "  FROM runs JOIN variants USING(variant)"
                              "  ORDER BY variant, seed < 0, seed",
                              error)
            : NULL;
    FILE *stream = file != NULL ? whole_file_stream(file) : NULL;
    int columns = rows != NULL ? sqlite3_column_count(rows) : 0;
    int seed = -1;
    bool good;

    for (int i = 0; i < columns; i++) {
        const char *name = sqlite3_column_name(rows, i);

        fprintf(stream, "%s%s", i > 0 ? "," : "", name);
        seed = strcmp(name, "seed") == 0 ? i : seed;
    }
    while (rows != NULL && sqlite3_step(rows) == SQLITE_ROW) {
        for (int i = 0; i < columns; i++) {
            fputc(i > 0 ? ',' : '\n', stream);
            if (i == seed) {
                fprintf(stream, "%" PRIu64,
                        (uint64_t)sqlite3_column_int64(rows, i));
            } else {
                write_field(stream, results_column(rows, i));
            }
        }
    }
    good = results_end(results, rows, error);
    results_close(results);
    if (!good) {
        whole_file_free(file);
        return false;
    }
    fputc('\n', stream);
    return whole_file_finish(file, error);
}

static void
write_field(FILE *stream, const char *text)
{
    const char *quote = strpbrk(text, ",\"\r\n") != NULL ? "\"" : "";

    fprintf(stream, "%s%s", quote, csv_guard(text));
    for (const char *at = text; *at != '\0'; at++) {
        if (*at == '"') {
            fputc('"', stream);
        }
        fputc(*at, stream);
    }
    fputs(quote, stream);
}

static Results *
open_folder(const SweepSummary *summary, GError **error)
{
    g_autofree char *path =
        g_build_filename(summary->options->out, RESULTS_FILE, NULL);

    return results_open(path, false, error);
}
