/* SPDX-License-Identifier: Apache-2.0 */
/* A hook lets tests commit, and a correct test may depend on its rollback. */
#include "sim/seedbed_test/tries/run/try_failures.h"

#include <string.h>

#include "sim/scenario/scenario_text.h"

static bool
is_among(const GArray *all, const RunViolation *one)
{
    for (unsigned i = 0; i < all->len; i++) {
        const RunViolation *other = &g_array_index(all, RunViolation, i);

        if (g_str_equal(one->check, other->check) &&
            g_str_equal(one->name, other->name)) {
            return true;
        }
    }
    return false;
}

bool
try_failures_has(const TryRuns *runs, const RunViolation *one)
{
    return is_among(runs->red, one) || is_among(runs->hooked, one);
}

Scenario *
try_failures_control(const TryRuns *runs)
{
    g_autofree char *text = NULL;
    bool noted = false, loads = false, caches = false;
    Scenario *plain;

    for (size_t i = 0; i < runs->seen->n_notes; i++) {
        noted |= g_str_has_prefix(runs->seen->notes[i], "#hook ");
        caches |= g_str_has_prefix(runs->seen->notes[i], "#hook django");
    }
    if (!noted || runs->baseline.verdict == RUN_PASS) {
        return NULL;
    }
    text = scenario_text(runs->scenario);
    plain = scenario_parse(text, strlen(text), runs->scenario->path, NULL, 0,
                           runs->options.seed, NULL);
    for (unsigned i = 0; plain != NULL && i < plain->client_group_count; i++) {
        char ***lines = &plain->clients[i].command.variables.lines;

        if (plain->clients[i].command.text != NULL) {
            loads |= g_strcmp0(g_environ_getenv(*lines, "SEEDBED_HOOKS"),
                               "off") != 0;
            *lines = g_environ_setenv(*lines, "SEEDBED_HOOKS", "off", TRUE);
            if (caches) {
                *lines = g_environ_setenv(*lines, "SEEDBED_HASHES", "1", TRUE);
            }
        }
    }
    if (!loads) { /* the tests write notes themselves */
        g_clear_pointer(&plain, scenario_free);
    }
    return plain;
}

TryRuns *
try_failures_compare(TryRuns *runs, TryRuns *plain)
{
    bool works = try_failures_obstacle(plain)[0] == '\0', differs = false;

    g_assert(runs->hooked->len == 0 && plain->hooked->len == 0);
    for (unsigned i = 0; plain->red->len > 0 && i < runs->red->len; i++) {
        differs |=
            !is_among(plain->red, &g_array_index(runs->red, RunViolation, i));
    }
    if ((works || differs) && try_failures_obstacle(runs)[0] != '\0') {
        try_runs_free(runs);
        plain->unhooked = works;
        return plain;
    }
    for (unsigned i = runs->red->len; works && i-- > 0;) {
        const RunViolation *one = &g_array_index(runs->red, RunViolation, i);

        if (!is_among(plain->red, one)) {
            g_array_prepend_vals(runs->hooked, one, 1);
            g_array_remove_index(runs->red, i);
        }
    }
    if (works) {
        /* With pytest -x, a hook's failure can hide a real one. */
        if (runs->red->len == 0) {
            g_array_append_vals(runs->red, plain->red->data, plain->red->len);
        }
        runs->baseline.verdict = plain->baseline.verdict;
        runs->passed_plain = command_outcome(&plain->baseline)->tests_passed;
    }
    try_runs_free(plain);
    return runs;
}

const char *
try_failures_obstacle(const TryRuns *runs)
{
    const RunResult *baseline = &runs->baseline;

    for (unsigned i = 0; i < runs->red->len; i++) {
        if (strcmp(g_array_index(runs->red, RunViolation, i).check,
                   PROPERTIES_TEST) != 0 ||
            command_outcome(baseline)->tests_passed == 0) {
            return "the run fails without faults";
        }
    }
    return baseline->verdict == RUN_UNKNOWN ? baseline->unknown : "";
}
