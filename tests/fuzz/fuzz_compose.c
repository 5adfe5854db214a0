/* SPDX-License-Identifier: Apache-2.0 */
/* Reads any bytes as a Compose project: compose.yaml, .env and other.yaml, with
 * a line "%%" between them. The result must be one line of error, or YAML that
 * reads as a scenario or gives one line of error. */
#include <string.h>

#include "sim/scenario/scenario_source.h"
#include "sim/scenario/scenario.h"
#include "sim/util/scratch.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
translate(const char *path)
{
    g_autoptr(GError) error = NULL;
    size_t size;
    g_autofree char *text = scenario_source_text(path, NULL, &size, &error);
    Scenario *scenario = NULL;

    if (text != NULL) {
        yaml_tree_free(yaml_tree_parse(text, size, path, &error));
        g_assert_no_error(error);
        scenario = scenario_parse(text, size, path, NULL, 0, 7, &error);
    }
    if (scenario != NULL) {
        scenario_free(scenario);
        return;
    }
    g_assert_nonnull(error);
    g_assert_null(strchr(error->message, '\n'));
    g_assert_true(g_utf8_validate(error->message, -1, NULL));
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const names[] = {"compose.yaml", ".env", "other.yaml"};
    g_autofree char *text = g_strndup((const char *)data, size);
    g_auto(GStrv) parts = g_strsplit(text, "\n%%\n", G_N_ELEMENTS(names));
    g_autofree char *first = NULL;
    static char *folder;

    /* Paths are interned for ever, so the folder keeps its name. */
    folder = folder ?: scratch_new(NULL);
    g_setenv("PATH", folder, TRUE); /* no container engine is asked */
    g_mkdir_with_parents(folder, 0700);
    first = g_build_filename(folder, names[0], NULL);
    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL | G_LOG_LEVEL_WARNING);
    for (unsigned i = 0; i < G_N_ELEMENTS(names) && parts[i] != NULL; i++) {
        g_autofree char *path = g_build_filename(folder, names[i], NULL);

        g_assert_true(g_file_set_contents(path, parts[i], -1, NULL));
    }
    translate(first);
    scratch_free(g_strdup(folder));
    return 0;
}
