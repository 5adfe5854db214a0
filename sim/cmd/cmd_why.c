/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed why`: finds which faults a failure needs, and when it became
 * likely. */
#include <inttypes.h>
#include <stdio.h>
#include <unistd.h>

#include "sim/cmd/command.h"
#include "sim/search/why.h"
#include "sim/util/terminal.h"

#define PROGRESS_NS (100 * SIM_MS)
#define BAR         40u /* columns for 100 % */
#define POINTS_MOST 22u /* lines of the curve; why.csv has all */

static void show(void *user, const OddsProgress *progress);
static void print_first(void *user, const OddsResult *result);
static void print(const OddsResult *result);
static void print_curve(const OddsResult *result);
static bool is_shown(const OddsResult *result, unsigned index);
static void print_point(const OddsPoint *point);
static void print_jump(const OddsResult *result);
static void print_late_jump(const OddsResult *result, const OddsPoint *last);
static bool any_needed(const OddsResult *result);
static void print_faults(const OddsResult *result);
static void print_counts(const OddsResult *result);
static void print_others(const OddsResult *result, unsigned count,
                         const char *words);
static void print_futures(const OddsResult *result);

int
cmd_why(int argc, char **argv)
{
    g_autofree char *out = NULL, *jobs = NULL, *points = NULL, *futures = NULL;
    g_autofree char *program = NULL, *limit = NULL;
    gboolean loosely = FALSE, json = FALSE, quiet = FALSE, plain = FALSE;
    const GOptionEntry entries[] = {
        {"futures", 'n', 0, G_OPTION_ARG_STRING, &futures,
         "number of futures to run from each point in time (default 100, or "
         "fewer for expensive Linux programs)",
         "N"},
        {"for", 0, 0, G_OPTION_ARG_STRING, &limit,
         "run only as many futures as fit into this time", "TIME"},
        {"points", 'k', 0, G_OPTION_ARG_STRING, &points,
         "largest number of points, besides the starts of faults (default 16)",
         "K"},
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &out,
         "the folder for numbers, pictures and plans (default DIR/why)", "DIR"},
        {"jobs", 'j', 0, G_OPTION_ARG_STRING, &jobs,
         "number of parallel runs (default: one per core)", "N"},
        {"program", 0, 0, G_OPTION_ARG_FILENAME, &program,
         "run this step program instead of the run's, such as a new build",
         "FILE"},
        {"loosely", 0, 0, G_OPTION_ARG_NONE, &loosely,
         "count every violation of the same check as the same failure, "
         "whatever its role and message",
         NULL},
        {"no-pictures", 0, 0, G_OPTION_ARG_NONE, &plain,
         "write the numbers without pictures", NULL},
        COMMAND_JSON(&json),
        COMMAND_QUIET(&quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    static OddsResult result;
    OddsOptions options = {0};
    uint64_t job_count = 0, point_count = 0, future_count = 0, last = 0;
    g_autoptr(GError) error = NULL;
    char *operands[1];
    int status;

    if (!command_parse(&argc, &argv, "DIR", "seedbed why out/lease/2", entries,
                       NULL, 1, 1, operands, &status)) {
        return status;
    }
    if (!command_option_number("why", "--jobs", jobs, 1, 1024, &job_count) ||
        !command_option_number("why", "--points", points, 1, 1000,
                               &point_count) ||
        !command_option_number("why", "--futures", futures, 1, 100000,
                               &future_count) ||
        !command_option_time("why", "--for", limit, "\"30 s\"",
                             &options.limit_ns)) {
        return RUN_BAD_ARGUMENTS;
    }
    options.folder = operands[0];
    options.program = program;
    options.out = out;
    options.jobs = (unsigned)job_count;
    options.points = (unsigned)point_count;
    options.futures = (unsigned)future_count;
    options.loosely = loosely;
    options.no_pictures = plain;
    if (!quiet && !json) {
        options.progress = isatty(STDERR_FILENO) ? show : NULL;
        options.judged = print_first;
        options.user = &last;
    }
    options.stop = command_catch_stop();
    status = failure_odds_run(&options, &result, &error);
    if (last != 0) {
        terminal_redraw("%s", "");
    }
    if (error != NULL) {
        command_complain("why", "%s", error->message);
        return status;
    }
    if (json) {
        g_autofree char *text = failure_odds_json(&result);

        puts(text);
    } else if (!quiet) {
        print(&result);
    }
    failure_odds_clear(&result);
    return status;
}

static void
show(void *user, const OddsProgress *progress)
{
    uint64_t *last = user;

    if (progress->wall_ns - *last < PROGRESS_NS || progress->step == NULL) {
        return;
    }
    *last = progress->wall_ns;
    terminal_redraw("%.0f s, %" PRIu64 " runs: %s, %u points, %u of %u faults",
                    (double)progress->wall_ns / 1e9, progress->runs,
                    progress->step, progress->points, progress->faults,
                    progress->fault_count);
}

/* Prints which faults are needed, while the curve is still unknown. */
static void
print_first(void *user, const OddsResult *result)
{
    const uint64_t *last = user;

    if (*last != 0) {
        terminal_redraw("%s", "");
    }
    printf("%s, seed %" PRIu64 ": %s\n", result->name, result->seed,
           result->signature);
    printf("  The run failed at %.3f s. A future repeats it up to an earlier "
           "time, and draws\n"
           "  everything random anew from there on.\n\n",
           (double)result->failed_at / 1e9);
    print_faults(result);
    if (result->out_of_time) {
        print_counts(result);
    }
    fflush(stdout);
}

static void
print(const OddsResult *result)
{
    if (result->points->len > 0) {
        printf("\n  With all faults, this share of the futures fails in the "
               "same way:\n\n");
        print_curve(result);
    }
    print_jump(result);
    print_futures(result);
}

static void
print_curve(const OddsResult *result)
{
    printf("   redrawn at   same failure (95 %%)   0 %%%*s50 %%%*s100 %%\n",
           (int)BAR / 2 - 3, "", (int)BAR / 2 - 6, "");
    for (unsigned i = 0; i < result->points->len; i++) {
        if (is_shown(result, i)) {
            print_point(&g_array_index(result->points, OddsPoint, i));
        }
    }
}

/* Returns true for points near the jump, and for others evenly spread over the
 * curve. */
static bool
is_shown(const OddsResult *result, unsigned index)
{
    unsigned count = result->points->len;

    return count <= POINTS_MOST || index == 0 || index + 1 == count ||
           (index + 2 >= result->before && index <= result->after + 2) ||
           index * (POINTS_MOST - 6) / count !=
               (index + 1) * (POINTS_MOST - 6) / count;
}

static void
print_point(const OddsPoint *point)
{
    const OddsShare *share = &point->share;
    unsigned low = (unsigned)(share->interval.low * BAR + 0.5);
    unsigned high = (unsigned)(share->interval.high * BAR + 0.5);
    unsigned middle = (unsigned)(failure_odds_share(share) * BAR + 0.5);
    char bar[BAR + 2];

    if (share->futures == 0) {
        printf("  %9.3f s   no future ran to its end\n",
               (double)point->at / 1e9);
        return;
    }
    for (unsigned i = 0; i <= BAR; i++) {
        bar[i] = ' ';
        if (i == middle) {
            bar[i] = '*';
        } else if (i >= low && i <= high) {
            bar[i] = '-';
        } else if (i == 0 || i == BAR) {
            bar[i] = '|';
        }
    }
    bar[BAR + 1] = '\0';
    printf("  %9.3f s   %3.0f %%  (%.0f..%.0f)%*s%s\n", (double)point->at / 1e9,
           100 * failure_odds_share(share), 100 * share->interval.low,
           100 * share->interval.high,
           (int)(10 - (share->interval.low >= 0.095) -
                 (share->interval.high >= 0.095) -
                 (share->interval.high >= 0.995)),
           "", bar);
}

static void
print_jump(const OddsResult *result)
{
    const OddsPoint *points = (const void *)result->points->data;
    const OddsPoint *before, *after;
    double share;

    if (!result->has_curve || points[result->before].share.futures == 0) {
        printf("\n  It is not known when the failure became likely\n");
        return;
    }
    before = &points[result->before];
    after = &points[result->after];
    share = failure_odds_share(&before->share);
    if (result->before == result->after &&
        (result->out_of_time ? before->share.interval.low : share) < 0.5) {
        printf(
            "\n  No moment stands out; from the start, %u of %u futures fail "
            "in the same way\n  (try more --futures)\n",
            before->share.alike, before->share.futures);
    } else if (result->before == result->after) {
        printf("\n  The failure was likely from the start: %.0f %% of all "
               "futures fail in the same way\n",
               100 * share);
    } else if (result->after + 1 == result->points->len) {
        print_late_jump(result, after - 1);
    } else {
        printf(
            "\n"
            "  The failure became likely between %.3f s and %.3f s: the share "
            "of\n"
            "  futures that fail in the same way rises from %.0f %% to %.0f "
            "%%\n",
            (double)before->at / 1e9, (double)after->at / 1e9, 100 * share,
            100 * failure_odds_share(&after->share));
    }
}

/* Describes a curve that jumps only after @last, the point before the
 * failure. */
static void
print_late_jump(const OddsResult *result, const OddsPoint *last)
{
    double at = (double)last->at / 1e9;

    if (result->out_of_points) {
        printf("\n  The points ran out before the moment was found (try more "
               "--points):\n");
    } else if (failure_odds_share(&last->share) >= 0.5) {
        printf("\n  No moment stands out (try more --futures):\n");
    } else {
        printf("\n  No moment before %.3f s made the failure likely:\n", at);
    }
    printf("  from %.3f s on, %u of %u futures fail in the same way\n", at,
           last->share.alike, last->share.futures);
}

static bool
any_needed(const OddsResult *result)
{
    for (unsigned i = 0; i < result->faults->len; i++) {
        if (g_array_index(result->faults, OddsFault, i).need == ODDS_NEEDED) {
            return true;
        }
    }
    return false;
}

static void
print_last_kept(const OddsResult *result)
{
    const OddsFault *last = (const void *)result->faults->data;

    for (unsigned i = 1; i < result->faults->len; i++) {
        const OddsFault *one = &g_array_index(result->faults, OddsFault, i);

        last = one->at <= result->faults_until ? one : last;
    }
    printf("  The shortest beginning of the plan that seems to fail ends "
           "with:\n  %s\n",
           last->words);
}

/* Among many faults, a few futures cannot prove even a clear difference. */
static void
print_suspect(const OddsResult *result)
{
    const OddsFault *all = (const void *)result->faults->data, *best = NULL;

    for (unsigned i = 0; i < result->faults->len; i++) {
        if (all[i].chance < (best != NULL ? best->chance : ODDS_CHANCE)) {
            best = &all[i];
        }
    }
    if (best != NULL && !any_needed(result)) {
        printf("  The likeliest cause, though not proven: %s\n"
               "  %u of %u futures fail with it, and %u of %u without it.\n",
               best->words, best->with.alike, best->with.futures,
               best->without.alike, best->without.futures);
    }
}

static void
print_faults(const OddsResult *result)
{
    unsigned counts[4] = {0};

    if (result->faults_until == 0) {
        printf("  It also fails without any of the faults.\n");
    } else if (result->faults_until != SIM_NEVER && !any_needed(result)) {
        print_last_kept(result);
    } else if (result->faults_until != SIM_NEVER) {
        printf("  Several faults can take each other's place. This is the "
               "first, judged\n  without the later ones:\n");
    }
    for (unsigned i = 0; i < result->faults->len; i++) {
        const OddsFault *fault = &g_array_index(result->faults, OddsFault, i);

        if (fault->need == ODDS_NEEDED && counts[ODDS_NEEDED] == 0) {
            printf("  line  fails with, without it  avoided  fault\n");
        }
        counts[fault->need]++;
        if (fault->need == ODDS_NEEDED) {
            g_autofree char *line = fault->number != 0
                                        ? g_strdup_printf("%u", fault->number)
                                        : g_strdup("-");

            printf("  %4s      %3.0f %%  ->  %3.0f %%      %3.0f %%  %s\n",
                   line, 100 * failure_odds_share(&fault->with),
                   100 * failure_odds_share(&fault->without),
                   100 * fault->vanished, fault->words);
        }
    }
    if (result->faults->len == 0) {
        printf("  The plan has no faults.\n");
    } else if (counts[ODDS_NEEDED] + counts[ODDS_RARE] == 0 &&
               counts[ODDS_UNCLEAR] > 0) {
        printf("  No single fault was found to be needed.\n");
    }
    print_suspect(result);
    print_others(result, counts[ODDS_UNCLEAR],
                 "no clear difference when removed");
    print_others(
        result, counts[ODDS_RARE],
        result->out_of_time
            ? "not judged, as too few futures fitted into the time"
            : "not judged, as too few futures fail in the same way (try "
              "more --futures)");
    print_others(result, counts[ODDS_LATER],
                 "not judged, as the failure came before");
}

static void
print_count(const OddsShare *share)
{
    if (share->futures == 0) {
        printf("%11s   ", "not run");
    } else {
        printf("%5u of %-5u", share->alike, share->futures);
    }
}

/* Shows how few futures the verdicts rest on. */
static void
print_counts(const OddsResult *result)
{
    printf("\n  The time allowed only these futures. With so few, a fault that "
           "merely makes\n"
           "  the failure more likely may be missed.\n"
           "  line  fail with it    without it  fault\n");
    for (unsigned i = 0; i < result->faults->len; i++) {
        const OddsFault *fault = &g_array_index(result->faults, OddsFault, i);
        g_autofree char *line = g_strdup_printf("%u", fault->number);

        if (fault->need != ODDS_LATER) {
            printf("  %4s  ", fault->number != 0 ? line : "-");
            print_count(&fault->with);
            print_count(&fault->without);
            printf("%s\n", fault->words);
        }
    }
}

static void
print_others(const OddsResult *result, unsigned count, const char *words)
{
    if (count > 0) {
        printf("  %u %sfault%s: %s\n", count,
               any_needed(result) ? "other " : "", count == 1 ? "" : "s",
               words);
    }
}

static void
print_futures(const OddsResult *result)
{
    printf("\n  %" PRIu64 " runs in %.1f s; ", result->runs,
           (double)result->wall_ns / 1e9);
    if (result->from_zero) {
        printf("each ran from the start\n");
    } else {
        printf("%u of them repeated from the start, with the same result\n",
               result->checked);
    }
    if (result->interrupted) {
        printf("  interrupted: some points were not measured\n");
    } else if (result->out_of_time) {
        printf("  the time ran out; give it more with --for TIME, or a number "
               "of --futures\n");
    }
    if (result->unjudged > 0) {
        printf("  %u of %u futures could not judge this check, and count as "
               "not failing\n",
               result->unjudged, result->futures);
    }
    if (result->lost > 0) {
        printf(
            "  left out: %u of %u futures, whose process died or ran too "
            "long, or which need a file of which the folder has only a hash\n",
            result->lost, result->lost + result->futures);
    }
    if (result->picture_error != NULL) {
        printf("  no picture: %s\n", result->picture_error);
    }
    printf("  %s has why.csv, faults.csv%s, and for\n"
           "  each point the plans of a future that fails and of one that "
           "passes\n",
           result->out, result->pictures ? ", why.svg, why.png" : "");
    if (result->command[0] != '\0') {
        printf("  To run one that fails:\n    %s\n", result->command);
    }
}
