/* SPDX-License-Identifier: Apache-2.0 */
/* The options of one task come from several tables, so the lines of the
 * finished help are sorted. */
#include "sim/cmd/option_groups.h"

#include <glib.h>
#include <stdio.h>
#include <string.h>

#define HEADING  "\nOptions:\n"
#define SERVICES 3

/* An option belongs to the first group whose pattern matches its name. */
static const struct {
    const char *title, *names;
} groups[] = {
    {"Look inside the run",
     "until|exec=NODE|copy|limit|gdb|attach|print-trace"},
    {"Choose the seeds and the effort",
     "seeds?|repeat|for|jobs|fail-fast|shard|resume|restart"},
    {"Change the scenario and its faults",
     "set|plan|guided|beyond-budget|bug|program|program-of|only|skip"},
    [SERVICES] =
        {"Choose the services and tests",
         "file|env-file|profile|project-name|without|tests|run|exec=SERVICE|"
         "entrypoint|setup|job|matrix|step"},
    {"Judge and compare", "strict|known|canary|vary|against|since"},
    {"Write the results",
     "out|no-out|junit|csv|json|quiet|verbose|trace|capture"},
    {"Other options", "[a-z-]+"},
};

void
option_groups_print(const char *help, bool services_first)
{
    const char *heading = strstr(help, HEADING);
    g_auto(GStrv) parts = NULL; /* the options, and the text after them */
    g_auto(GStrv) lines = NULL;

    g_assert(heading != NULL);
    printf("%.*s", (int)(heading - help), help);
    parts = g_strsplit(heading + strlen(HEADING), "\n\n", 2);
    lines = g_strsplit(parts[0], "\n", 0);
    for (int turn = services_first ? -1 : 0; turn < (int)G_N_ELEMENTS(groups);
         turn++) {
        int i = turn < 0 ? SERVICES : turn;
        g_autofree char *pattern =
            g_strdup_printf("^  (-., )?--(%s)[= ]", groups[i].names);
        unsigned count = 0;

        for (char **line = lines; *line != NULL; line++) {
            if (g_regex_match_simple(pattern, *line, 0, 0)) {
                if (count++ == 0) {
                    printf("\n%s:\n", groups[i].title);
                }
                puts(*line);
                **line = '\0';
            }
        }
    }
    printf("\n%s", parts[1] ?: "");
}
