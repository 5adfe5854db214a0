/* SPDX-License-Identifier: Apache-2.0 */
#include "sim/report/report_steps.h"

#include "sim/report/report_assets.h"
#include "sim/trace/trace_steps.h"
#include "sim/util/html.h"
#include "sim/util/json_read.h"

/* Seedbed writes no larger file. */
#define FILE_MAX ((size_t)32 << 20)

bool
report_steps(GString *out, const ReportData *data, const char *folder)
{
    g_autofree char *path = g_build_filename(folder, TRACE_STEPS_FILE, NULL);
    g_autoptr(GMappedFile) file = g_file_test(path, G_FILE_TEST_IS_REGULAR)
                                      ? g_mapped_file_new(path, FALSE, NULL)
                                      : NULL;
    JsonNode *violation =
        json_read_item(json_read_member(data->run, "violations"), 0);
    g_autofree char *coded = NULL;

    if (file == NULL || g_mapped_file_get_length(file) > FILE_MAX) {
        return false;
    }
    coded = g_base64_encode((const guchar *)g_mapped_file_get_contents(file),
                            g_mapped_file_get_length(file));
    g_string_append(out, "<section id=\"steps\" data-violation=\"");
    html_text(out, json_read_text(violation, "message"));
    g_string_append(out, "\" ");
    g_string_append_printf(
        out,
        "data-nodes=\"%u\" data-node=\"%" G_GUINT64_FORMAT
        "\" data-since=\"%.6f\">\n"
        "<h2>Step through the run</h2>\n"
        "<p class=\"note\" id=\"steps-notes\">This part needs JavaScript.</p>\n"
        "<script type=\"text/plain\" id=\"steps-data\">%s</script>\n",
        data->node_count, json_read_count(violation, "node"),
        violation != NULL ? (double)data->since / 1e9 : (double)data->end / 1e9,
        coded);
    g_string_append(out, "<script>" REPORT_ASSETS_STEPS_MODEL "</script>\n");
    g_string_append(out, "<script>" REPORT_ASSETS_STEPS_DIAGRAM "</script>\n");
    g_string_append(out,
                    "<script>" REPORT_ASSETS_STEPS "</script>\n</section>\n");
    return true;
}
