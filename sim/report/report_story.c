/* SPDX-License-Identifier: Apache-2.0 */
/* run.json has the lines of the summary. For each gap it has "... 57 more ...".
 * story.txt has all lines in the same order. */
#include "sim/report/report_story.h"

#include <string.h>

#include "sim/util/html.h"

static void put_folded(GString *out, char **lines, unsigned count);
static void put_line(GString *out, const char *line);

void
report_story(GString *out, const ReportData *data)
{
    g_auto(GStrv) lines = json_read_texts(data->run, "story");
    g_auto(GStrv) all =
        g_strsplit(data->story != NULL ? data->story : "", "\n", -1);
    unsigned next = 0, count = g_strv_length(all);

    if (lines[0] == NULL) {
        return;
    }
    g_string_append(out, "<section class=\"long\"><h2>In plain words</h2>\n"
                         "<ul class=\"story mono\">\n");
    for (unsigned i = 0; lines[i] != NULL; i++) {
        const char *line = lines[i];
        unsigned place = next;

        while (place < count && strcmp(all[place], line) != 0) {
            place++;
        }
        if (place < count) {
            put_folded(out, all + next, place - next);
            next = place + 1;
        }
        if (place < count || count == 0 ||
            !g_str_has_prefix(line + strspn(line, " "), "... ")) {
            put_line(out, line);
        }
    }
    /* The last item of `all` is the empty text after the last line. */
    put_folded(out, all + next, count - MIN(next + 1, count));
    g_string_append(out, "</ul></section>\n");
}

/* A single line takes no more room than its fold, so it is shown. */
static void
put_folded(GString *out, char **lines, unsigned count)
{
    if (count > 1) {
        g_string_append_printf(
            out, "<li><details><summary>%u more</summary><ul>\n", count);
    }
    for (unsigned i = 0; i < count; i++) {
        put_line(out, lines[i]);
    }
    if (count > 1) {
        g_string_append(out, "</ul></details></li>\n");
    }
}

/* The line with '>' is the beginning of a failure. */
static void
put_line(GString *out, const char *line)
{
    g_string_append(out, line[0] == '>' ? "<li class=\"onset\">" : "<li>");
    html_text(out, line);
    g_string_append(out, "</li>\n");
}
