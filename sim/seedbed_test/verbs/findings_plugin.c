/* SPDX-License-Identifier: Apache-2.0 */
/* Shows the findings of a test in `test`, `merge`, `report` and `trend`. */
#include "sim/cmd/sweep_output.h"
#include "sim/nights/trend_private.h"
#include "sim/seedbed_test/findings/page/findings_page.h"
#include "sim/seedbed_test/tries/tries.h"
#include "sim/util/mask.h"
#include "sim/util/shell_word.h"
#include "sim/util/whole_file.h"

static int
write_test(const SweepOutput *output, const char *out,
           const SweepOutcome *outcome, GError **error)
{
    g_autoptr(Findings) findings = findings_read(out, outcome, error);
    g_autofree char *json =
        findings ? mask_text(findings_json(findings)) : NULL;
    g_autofree char *junit = findings ? findings_junit(findings) : NULL;
    bool good =
        findings != NULL &&
        sweep_output_files(output, findings->sweep, json, junit, error) &&
        findings_page_write(out, findings, error);

    /* Only now are the tries of all shards known. */
    for (unsigned i = 0; good && i < findings->all->len; i++) {
        const Finding *one = &g_array_index(findings->all, Finding, i);
        g_autofree char *text = one->path && one->detail
                                    ? tries_record_text(one->path, one->kind)
                                    : NULL;
        g_autofree char *path =
            g_build_filename(one->path, TRIES_RECORD_FILE, NULL);

        good =
            text == NULL || whole_file_write(path, text, strlen(text), error);
    }
    if (findings != NULL && output->json) {
        puts(json);
    } else if (findings != NULL && !output->quiet) {
        findings_print(stdout, findings);
    }
    return good ? findings->verdict : RUN_INTERNAL;
}

static bool
has_findings(const char *folder)
{
    g_autoptr(Findings) findings = findings_read(folder, NULL, NULL);

    return findings != NULL && findings->all->len > 0;
}

static bool
write_page(const char *folder, const char *page, GError **error)
{
    g_autoptr(Findings) findings = findings_read(folder, NULL, error);

    return findings != NULL && findings_page_write_to(page, findings, error);
}

/* Tries are not drawn, so their findings have no rate to follow. */
static bool
read_test(TrendNight *night, const char *folder, const char *name,
          GError **error)
{
    g_autoptr(Findings) test = findings_read(folder, NULL, error);

    for (unsigned i = 0; test != NULL && i < test->all->len; i++) {
        const Finding *one = &g_array_index(test->all, Finding, i);

        if (one->fails && !one->random) {
            trend_trouble(
                night, one->path ? shell_word_replay_anywhere(one->path) : NULL,
                "%s: %s %s", name, one->what, one->cause);
        }
    }
    if (test != NULL && test->unknown != NULL) {
        trend_trouble(night, NULL, "%s: %s", name, test->unknown);
    }
    return test != NULL;
}

__attribute__((constructor)) static void
plug_in(void)
{
    static const SweepTestOutput output = {write_test, has_findings, write_page,
                                           findings_page_of_run};

    sweep_output_test = &output;
    trend_read_test = read_test;
}
