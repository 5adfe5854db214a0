/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the error of a failed command in its output. The last line is often
 * that of a wrapper, such as Yarn, make or Maven. */
#include "sim/run/run_output.h"
#include "sim/seedbed_test/findings/findings.h"
#include "sim/seedbed_test/tries/tries.h"
#include "sim/util/json_read.h"

#define LINES_READ  300u
#define LINES_SHOWN 3u /* at the end, and as many errors before them */
#define NOISE                                                                  \
    "^(\\W*$|\\s+(at |from |File \")|error Command failed|info Visit |"        \
    "make\\S*: (\\*.* Error|Leaving)|\\W*ELIFECYCLE|npm (ERR!|error)($| "      \
    "(code|path|command|workspace|location|Lifecycle|A complete| ))|"          \
    "\\[(ERROR|INFO)](\\W*($|Help)| (To see|Re-run|For more)))"
#define ERROR "(?i)error|exception|fatal|fail|denied|refused|cannot|not found"

char **
findings_notes(const Finding *finding)
{
    g_autofree char *path =
        g_build_filename(finding->path ?: "", RUN_OUTPUT_FILE, NULL);
    g_autofree char *text = NULL, *host = NULL;
    GPtrArray *notes;

    if (finding->red || finding->path == NULL ||
        !g_str_equal(finding->cause, TRIES_NO_FAULT) ||
        !g_file_get_contents(path, &text, NULL, NULL)) {
        return json_read_texts(finding->detail, "notes");
    }
    notes = g_ptr_array_new();
    /* A host with a name begins the headline, as in "(api:1)". */
    host = g_strdup_printf(
        "%.*s | ", *finding->what == '(' ? (int)strcspn(finding->what, " ") : 0,
        finding->what);
    for (size_t end = strlen(text), count = 0; end > 0 && count < LINES_READ;) {
        char *before = memrchr(text, '\n', end);
        const char *found = strstr(before ?: text, host);
        const char *line = found != NULL ? found + strlen(host) : NULL;

        count += line != NULL;
        if (line != NULL && notes->len < 2 * LINES_SHOWN &&
            !g_regex_match_simple(NOISE, line, G_REGEX_RAW, 0) &&
            (notes->len < LINES_SHOWN ||
             g_regex_match_simple(ERROR, line, G_REGEX_RAW, 0))) {
            g_ptr_array_insert(notes, 0, g_strconcat("| ", line, NULL));
        }
        end = before != NULL ? (size_t)(before - text) : 0;
        text[end] = '\0';
    }
    g_ptr_array_add(notes, g_strconcat("all output: ", path, NULL));
    g_ptr_array_add(notes, NULL);
    return (char **)g_ptr_array_free(notes, FALSE);
}
