/* SPDX-License-Identifier: Apache-2.0 */
/* `seedbed trend`: writes a page about many nights, and tells the news. */
#include <stdio.h>

#include "sim/cmd/command.h"
#include "sim/cmd/output_file.h"
#include "sim/nights/trend.h"

#define VERB "trend"

/* Returns false if the disk is full or fails. */
static bool
is_wrong_path(const GError *error)
{
    return error->code != G_FILE_ERROR_NOSPC &&
           error->code != G_FILE_ERROR_IO &&
           error->code != G_FILE_ERROR_FAILED; /* such as a quota */
}

int
cmd_trend(int argc, char **argv)
{
    gboolean news = FALSE, json = FALSE, quiet = FALSE;
    g_autofree char *out = NULL;
    const GOptionEntry entries[] = {
        {"out", 'o', 0, G_OPTION_ARG_FILENAME, &out,
         "the page (default FOLDER/" TREND_FILE ")", "FILE"},
        {"news", 0, 0, G_OPTION_ARG_NONE, &news,
         "print nothing unless the last night has news; for cron", NULL},
        COMMAND_JSON(&json),
        COMMAND_QUIET(&quiet),
        {NULL, 0, 0, 0, NULL, NULL, NULL}};
    g_autoptr(Trend) trend = NULL;
    g_autoptr(GError) error = NULL;
    g_autofree char *page = NULL;
    char *operands[1];
    int status;

    if (!command_parse(&argc, &argv, "FOLDER", "seedbed trend nightly --news",
                       entries, NULL, 1, 1, operands, &status)) {
        return status;
    }
    if (!output_file_check(&(OutputGuard){.verb = VERB}, "--out", out)) {
        return RUN_BAD_ARGUMENTS;
    }
    trend = trend_new(operands[0], &error);
    if (trend == NULL) {
        command_complain(VERB, "%s", error->message);
        return RUN_BAD_ARGUMENTS;
    }
    page = out != NULL ? g_canonicalize_filename(out, NULL)
                       : g_build_filename(trend->path, TREND_FILE, NULL);
    if (!trend_page_write(trend, page, &error)) {
        command_complain(VERB, "%s; choose another file with --out",
                         error->message);
        return is_wrong_path(error) ? RUN_BAD_ARGUMENTS : RUN_INTERNAL;
    }
    if (json) {
        g_autofree char *text = trend_json(trend, page);

        puts(text);
    } else if (!quiet && (!news || trend_has_news(trend))) {
        trend_print(stdout, trend, page);
    }
    return 0;
}
