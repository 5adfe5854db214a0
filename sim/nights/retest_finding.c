/* SPDX-License-Identifier: Apache-2.0 */
/* A finding of `seedbed test` is judged by new tries, never by a verdict. */
#include "sim/nights/retest.h"
#include "sim/nights/subfolders.h"
#include "sim/tries/tries.h"
#include "sim/util/json_read.h"

void
retest_finding(const RetestPlan *plan, RunOptions run, const char *out,
               RetestResult *result)
{
    JsonNode *finding = json_parser_get_root(plan->finding);
    g_autoptr(JsonNode) record =
        finding ? tries_record_read(plan->path, finding) : NULL;
    KnownFailures *known = NULL;
    g_autoptr(GError) error = NULL;
    Scenario *scenario =
        scenario_load(run.scenario, (const char *const *)run.sets,
                      g_strv_length(run.sets), run.seed, &error);
    TriesAgain again = {0};
    const char *message = again.unknown;

    *result = (RetestResult){RETEST_ERROR, .seed = run.seed};
    run.scenario_given = plan->today ?: scenario;
    run.plan = run.signature = NULL;
    run.passed = false;
    if (error == NULL &&
        known_failures_load(NULL, plan->checkout ?: "", &known, &error)) {
        run.known = known ?: run.known;
    }
    if (plan->folder->signature[0] == '\0') {
        message =
            "its " TRIES_FINDING_FILE " is damaged; run `seedbed test` again";
    } else if (json_read_member(record, "requests") == NULL) {
        message =
            "its " TRIES_RECORD_FILE " is damaged; run `seedbed test` again";
    } else if (error != NULL ||
               tries_again(&run, finding, record, out, &again, &error) != 0) {
        message = error->message;
    } else if (again.still[0] != '\0') {
        message = again.still;
        result->suspect =
            !plan->named && !(again.differs && again.is_bug) &&
            strcmp(json_read_text(finding, "level"), "suspect") == 0;
        result->outcome = result->suspect ? RETEST_PASSES
                          : again.differs ? RETEST_DIFFERS
                                          : RETEST_FAILS;
        g_strlcpy(result->signature,
                  again.differs ? again.kind : plan->folder->signature,
                  SIGNATURE_SIZE);
        if (out != NULL && subfolders_has(out, "run.json")) {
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
    known_failures_free(known);
    scenario_free(scenario);
}
