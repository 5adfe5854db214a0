/* SPDX-License-Identifier: Apache-2.0 */
/* A finding of `seedbed test` is judged by new tries, never by a verdict. */
#include <inttypes.h>
#include <sys/mman.h>

#include "sim/nights/retest.h"
#include "sim/nights/subfolders.h"
#include "sim/scenario/scenario_text.h"
#include "sim/seedbed_test/findings/page/findings_page.h"
#include "sim/seedbed_test/tries/run/try_runs.h"
#include "sim/seedbed_test/tries/tries.h"
#include "sim/util/json_read.h"

static TriesProgress *progress; /* of all jobs, in shared memory */

static Scenario *
load(const RetestPlan *plan, GError **error)
{
    return scenario_load(plan->folder->scenario_path,
                         (const char *const *)plan->sets,
                         g_strv_length(plan->sets), plan->folder->seed, error);
}

/* Such a finding has come from tries without marks, and needs them again. */
static bool
is_own(const RetestPlan *plan)
{
    return g_str_has_prefix(json_read_text(plan->finding, "kind"),
                            "hidden-error:");
}

/* Returns all that decides the baseline. The caller owns the text. */
static char *
key_of(const RetestPlan *plan)
{
    const RunFolder *folder = plan->folder;
    Scenario *stored = plan->today == NULL ? load(plan, NULL) : NULL;
    /* Copies of files may differ between folders. */
    g_autofree char *text =
        (plan->today || stored) && !plan->gone && !plan->old_script
            ? scenario_text(plan->today ?: stored)
            : g_strdup(plan->path);

    scenario_free(stored);
    return g_strdup_printf("%" PRIu64 " %" PRIu64 " %" PRIu64 " %u %s\n%s",
                           folder->seed, folder->explore,
                           folder->known ? folder->known->hash : 0,
                           folder->isolation, plan->checkout ?: "", text);
}

static bool
shares(const RetestPlan *one, const RetestPlan *other)
{
    g_autofree char *left = key_of(one), *right = key_of(other);

    return g_str_equal(left, right) && is_own(one) == is_own(other);
}

static TryRuns *
run_baseline(const RetestPlan *plan, RunOptions run, unsigned jobs,
             TryRunsGoOn go_on, void *user, GError **error)
{
    Scenario *scenario = load(plan, error);
    KnownFailures *known = NULL;
    TryRuns *runs = NULL;

    run.scenario_given = plan->today ?: scenario;
    run.plan = run.signature = NULL;
    run.passed = false;
    if (scenario != NULL &&
        known_failures_load(NULL, plan->checkout ?: "", &known, error)) {
        if (known != NULL) { /* the folder keeps them for the runs */
            known_failures_free(plan->folder->known);
            run.known = plan->folder->known = known;
        }
        runs = try_runs_new(&run, is_own(plan), jobs, go_on, user, &(int){0},
                            error);
    }
    scenario_free(scenario);
    return runs;
}

static void
judge(const RetestPlan *plan, RunOptions run, void *shared, const char *out,
      RetestResult *result)
{
    JsonNode *finding = plan->finding;
    g_autoptr(JsonNode) record = JSON_NODE_HOLDS_OBJECT(finding)
                                     ? tries_record_read(plan->path, finding)
                                     : NULL;
    g_autoptr(TryRuns) own = NULL;
    g_autoptr(GError) error = NULL;
    TriesAgain again = {0};
    const char *message = again.unknown;

    *result = (RetestResult){RETEST_ERROR, .seed = run.seed};
    if (plan->folder->signature[0] == '\0') {
        message =
            "its " TRIES_FINDING_FILE " is damaged; run `seedbed test` again";
    } else if (json_read_member(record, "requests") == NULL) {
        message =
            "its " TRIES_RECORD_FILE " is damaged; run `seedbed test` again";
    } else if ((shared == NULL &&
                !(own = run_baseline(plan, run, 1, NULL, NULL, &error))) ||
               !tries_again(shared ?: own, finding, record, out, progress,
                            &again, &error)) {
        message = error->message;
    } else if (again.still[0] != '\0' &&
               /* Less harm than before needs the same proof as a fix. */
               (again.harm > TRIES_ROUGH || again.unknown[0] == '\0' ||
                json_read_number(finding, "rank") < 0)) {
        message = again.still;
        result->suspect = !plan->named && again.harm < TRIES_FAILURE;
        result->rough = again.harm == TRIES_ROUGH;
        result->worse =
            again.harm == TRIES_FAILURE
                ? g_str_equal(json_read_text(finding, "level"), "suspect")
                : !result->rough && json_read_number(finding, "rank") < 0;
        result->outcome = result->suspect ? RETEST_PASSES
                          : again.differs ? RETEST_DIFFERS
                                          : RETEST_FAILS;
        g_strlcpy(result->signature,
                  again.differs ? again.kind : plan->folder->signature,
                  SIGNATURE_SIZE);
        if (out != NULL && subfolders_has(out, "run.json")) {
            findings_page_complete(out);
            g_strlcpy(result->run_folder, strrchr(out, '/') + 1,
                      sizeof result->run_folder);
        }
    } else if (again.unknown[0] != '\0' || again.struck == 0) {
        result->outcome = RETEST_UNKNOWN;
    } else {
        result->outcome = RETEST_PASSES;
        result->struck = again.struck;
    }
    result->runs = result->outcome != RETEST_ERROR;
    result->violated =
        result->outcome == RETEST_FAILS || result->outcome == RETEST_DIFFERS;
    g_strlcpy(result->others, again.others, sizeof result->others);
    g_strlcpy(result->message, message, sizeof result->message);
}

static void *
share_baseline(const RetestPlan *plan, RunOptions run, unsigned jobs,
               TryRunsGoOn go_on, void *user)
{
    TryRuns *runs = run_baseline(plan, run, jobs, go_on, user, NULL);

    if (runs != NULL) {
        runs->repeats = true;
    }
    return runs;
}

static void
show(GString *text)
{
    if (progress->total > 0) {
        g_string_append_printf(text, "  %" PRIu64 "/%" PRIu64 " tries",
                               progress->done, progress->total);
    }
}

static void
begin(void)
{
    progress = mmap(NULL, sizeof *progress, PROT_READ | PROT_WRITE,
                    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    g_assert(progress != MAP_FAILED);
}

__attribute__((constructor)) static void
plug_in(void)
{
    static const RetestFindings findings = {
        shares, share_baseline, (GDestroyNotify)try_runs_free,
        judge,  show,           begin};

    retest_findings = &findings;
}
