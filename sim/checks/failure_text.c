/* SPDX-License-Identifier: Apache-2.0 */
/* A table of replacements, which are made in their order. */
#include "sim/checks/failure_text.h"

#include <glib.h>
#include <string.h>

#include "sim/util/mask.h"

#define COMPARES "(==|!=|<=|>=|<|>|not in|in|is not|is)"

static const struct {
    const char *pattern, *replacement;
} rules[] = {
    /* Colours, whose escape has become a space. */
    {" \\[[\\d;]+m", ""},
    /* These quotes hold the message itself: in TAP, and in structured logs. */
    {"^(['\"])((?:\\\\.|(?!\\1).)*)\\1$", "\\2"},
    {"\\{(\"(?=.*\"(?:msg|message)\":|(?:msg|message)\":).*?)\\}?$", "\\1"},
    {"\"?\\b(?:msg|message|err|error)(?:=|\": ?)\"((?:\\\\.|[^\"])*)\"",
     " \\1 "},
    {"\\\\\"", "\""},
    /* pytest abbreviates both sides, and explains their difference. It names
     * the exception only for some values. */
    {"^AssertionError: (?=assert )", ""},
    {"(\\bassert .*?) \\+ +(where|and) .*", "\\1"},
    {"\\bassert ([[{(]|set\\().*? " COMPARES " .*", "assert [] \\2 #"},
    {"\\bassert [^[].*? " COMPARES " .*", "assert # \\1 #"},
    /* Only values follow in Jest, Node.js, unittest, Go, Rust and xUnit. */
    {"(\\bexpect\\(.*?\\)(\\.\\w+)+)\\(.*", "\\1"},
    {"(Expected values to be [\\w -]+|\\w+s differ|\\(-\\w+,? \\+\\w+\\)):.*",
     "\\1"},
    {"Items in the \\w+ set but not.*", "Sets differ"},
    {" (left|Diff): .*| extra elements in list .*", ""},
    {"(?i)\\b(expected|expecting(?: actual)?) ?:.*", "\\1 #"},
    {" +at \\S+ ?\\([^()]*:\\d+\\).*", ""},
    /* Go's tests print values without quotes. */
    {"(\\bgot:?| =) .*?[,;]? (want(?:ed)?|expected)\\b.*", "\\1 #, \\2 #"},
    {"\\b(want(?:ed)?|[Ee]xpected):? \\S+?[,;]? (?:but )?got\\b", "\\1 #, got"},
    {"(,|;| but) got\\b.*", "\\1 got #"},
    /* Texts and collections. The message may end in the middle of one. */
    {"(?<!\\w)b?(['\"])(?:\\\\.|.)*?(\\1(?!\\w)|$)", "#"},
    {"\\b(set|frozenset)\\(\\)", "[]"},
    {"(?:\\bmap|&)?([[{](?:[^][{}]++|(?1))*+(?:[]}]|$))", "[#]"},
    {"<nil>|\\b(None|null|nil|undefined|NaN|[Tt]rue|[Ff]alse)\\b(?! "
     "(pointer|map))",
     "#"},
    /* Folders, temporary files, and lines of source files. */
    {"[^\\s:(`=]*/(?=[^\\s/:]+\\.\\w+:\\d)", ""},
    {"(\\.[a-z]+)(:\\d+)+", "\\1"},
    {"/tmp/[^\\s:,)]+", "#"},
    {"(?<![^\\s(=])\\.*/([^\\s/]+/)+", ""},
    /* Dates, and words with digits, except for the names of exceptions. */
    {"\\b((Mon|Tue|Wed|Thu|Fri|Sat|Sun),? )?(\\d+ )?"
     "(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec) +\\d",
     "0"},
    {"\\b[A-Za-z][\\w.]*(Error|Exception)\\b(*SKIP)(*FAIL)|"
     "(?<![\\w-])[\\w-]*\\d[\\w-]*(µs)?|\\b[a-f]{6,}\\b",
     "#"},
    {"#([ ,.:/+]*#)+|#,(?=\\))", "#"},
    {"(# (more )?(item|element|row|time|byte|second))s\\b", "\\1"},
    {" +", " "},
};

char *
failure_text_plain(const char *message)
{
    static _Thread_local GRegex *compiled[G_N_ELEMENTS(rules)];
    /* A line of code at the start has no values of the run. */
    const char *end = message[0] == '`' ? strstr(message, "`: ") : NULL;
    int code = end != NULL ? (int)(end + strlen("`: ") - message) : 0;
    g_autofree char *text = mask_text(g_utf8_make_valid(message + code, -1));

    for (unsigned i = 0; i < G_N_ELEMENTS(rules); i++) {
        char *changed;

        compiled[i] = compiled[i] ?: g_regex_new(rules[i].pattern, 0, 0, NULL);
        g_assert(compiled[i] != NULL);
        changed = g_regex_replace(compiled[i], text, -1, 0,
                                  rules[i].replacement, 0, NULL);
        if (changed != NULL) {
            g_free(text);
            text = changed;
        }
    }
    return g_strdup_printf("%.*s%s", code, message, g_strstrip(text));
}

char *
failure_text_shorten(const char *text, size_t head, size_t tail)
{
    size_t length = strlen(text);
    const char *end;

    if (length <= head + strlen(FAILURE_TEXT_GAP) + tail) {
        return g_strdup(text);
    }
    (void)g_utf8_validate(text, (gssize)head, &end);
    return g_strdup_printf(
        "%.*s" FAILURE_TEXT_GAP "%s", (int)(end - text), text,
        g_utf8_find_next_char(text + length - tail - 1, NULL));
}
