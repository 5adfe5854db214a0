/* SPDX-License-Identifier: Apache-2.0 */
/* A table of patterns. A program may also log the stack of an exception that it
 * has caught. So the less certain a form is, the fewer lines may follow it. */
#include "sim/linux/verdicts/crash_report.h"

#include <string.h>

#include "sim/checks/failure_text.h"
#include "sim/linux/verdicts/commands_companion.h"

#define EXITS  (CRASH_AT_EXIT | CRASH_AT_LATE_EXIT)
#define ALWAYS (CRASH_AT_START | CRASH_AT_EXIT | CRASH_AT_ABORT)
/* A second search for CRASH_AT_EXIT. It leaves the kinds of the first alone. */
#define FALLBACK 16u
#define INDENTED "( .*\\n)*+"
/* A stack of Java or .NET, whose message may have several lines. */
#define STACK     "((?! +at ).*\\n){0,20}+( .*\\n)++"
#define CAUSES    "(Caused by: (?<root>.*)\\n" STACK ")*+"
#define TRACEBACK "Traceback \\(most recent call last\\):\\n"
#define GO_STACK                                                               \
    "(goroutine \\d.*\\n)?(\\S.*\\n +.*(\\.go|\\.s|>):\\d+( \\+0x\\w+)?\\n)++"

/* Each of these matches a frame, unless it is of the runtime or a library. */
static const char go_frame[] =
    "^ "
    "*(?=main\\.|.*\\n(?!.*(/go[-\\d.]*(/[\\d.]+/\\w+)?|/golang)/src/[a-z]+/))"
    "(?!(runtime|internal|sync|log|reflect|testing)[./])"
    "(\\S*/)?(?<function>[^\\s/]+\\.[^\\s/]+)\\(.*\\)\\n "
    "+(?!.*(@v\\d|/vendor/))";
static const char rust_frame[] =
    "^ +\\d+: +(0x\\w+ - )?+(?!<?&?(std|core|alloc|T as)\\b|_|rust_|<unknown)"
    "(?<function>.+)\\n(?! +at .*(/rustc/|/registry/src/))";
static const char native_frame[] =
    "^ +#\\d+ (0x\\w+ +(in )?)?+(?!_|std::|operator |(m|c|re)alloc |free |"
    ".*(sanitizer|/lib(c|std)|lib.san|sysdeps/|/usr/include/))"
    "(?<function>\\w[\\w:~]*)";
static const char python_frame[] =
    "(?s:.*)^[ |]+File \"(?!<frozen|.*(-packages|/lib(64)?/python[\\d.]+)/)"
    "(?<file>.*)\", line \\d+(, in (?<function>.*))?";
static const char ruby_frame[] =
    "^( +from )?(?!<internal|\\S*/(gems|lib/ruby)/)(?<file>\\S+):\\d+:in ."
    "(?<function>.*?)'";
/* PHP names a function in the line of its caller. */
static const char php_frame[] =
    "( in |^#\\d+ )(?!\\S*/vendor/)(?<file>\\S+)(:\\d+\\nStack "
    "trace:|\\(\\d+\\): .*)"
    "\\n#\\d+ (.*?: )?(?<function>[^(\\n]+)";
/* Node.js, and then Java and .NET. */
static const char at_frame[] =
    "^ +at (?!(.*\\(|async )?node:|.*/node_modules/)(async )?"
    "((?<function>.*?)( \\[as .*\\])? \\()?(?<file>[^()\\n]+):\\d+:\\d+|"
    "^ +at "
    "([\\w.@-]*/)*+(?!(javax?|jdk|sun|jakarta|kotlinx?|scala|System|Microsoft|"
    "Npgsql|StackExchange|Newtonsoft|io\\.(netty|grpc)|com\\.(sun|google|"
    "fasterxml|"
    "zaxxer|mysql)|org\\.(springframework|hibernate|postgresql|junit))\\.)"
    "(?<function>[^\\s(]+)\\(";

/* `what` is the error, unless it has a `root` cause, and `more` continues it.
 * `code` is source text, which has no values. `function` and `file` count if no
 * frame is found. The last report counts, as the first row reads it. */
static const struct {
    unsigned searches; /* CrashSearch; ALWAYS: a sanitizer */
    unsigned after;    /* the most lines between the report and the end */
    const char *frame, *pattern;
} rows[] = {
    {ALWAYS, 2, go_frame, "^WARNING: (?<code>DATA RACE)\\n((?!=====).*\\n)*+"},
    {ALWAYS, 40, native_frame,
     "^(==\\d+== ?)?(ERROR|WARNING): (?<what>\\w+Sanitizer: .*?)"
     "(( on | \\(|: ).*)?\\n((?!SUMMARY).*\\n)*+"},
    {ALWAYS, 1, native_frame,
     "^(?<file>\\S+):\\d+:\\d+: (?<what>runtime error: .*)\\n" INDENTED},
    /* Go. Other programs also print "fatal error: ", but no stack. */
    {CRASH_AT_START | FALLBACK, G_MAXINT, go_frame,
     "^(panic: |fatal error: (?=(.*\\n){1,20}?(goroutine \\d+ |runtime "
     "stack:)))"
     "(?<what>.*?)( \\[recovered.*)?\\n((.*\\n){0,60}?goroutine "
     ".*\\n(.+\\n)*+)?"},
    /* Rust, before and since 1.73. */
    {CRASH_AT_START | FALLBACK, 3, rust_frame,
     "^.*?panicked at ('(?<what>.*?)(\\n.*?){0,9}?', "
     "(?<file>\\S+):\\d+:\\d+\\n|"
     "(?<file>.*):\\d+:\\d+:\\n((?<code>assertion failed: "
     ".*)\\n|(?<what>.*)\\n)?)"
     "((stack backtrace:| .*)\\n)*+(?<end>note: )?"},
    /* C and C++: glibc, musl, and an uncaught exception. */
    {CRASH_AT_ABORT, 3, NULL,
     "^.*?:\\d+: ([^(\\n]*[ *&])?(?<function>[^\\s(]+)(\\(.*)?: "
     "(?<code>Assertion .* failed)\\.\\n"},
    {CRASH_AT_ABORT, 3, NULL,
     "^(?<code>Assertion failed: .*) \\(\\S+: (?<function>\\S+): \\d+\\)\\n"},
    {CRASH_AT_ABORT, 3, NULL,
     "^terminate called after throwing an instance of '(?<what>.*)'\\n"
     "( +what\\(\\): +(?<more>.*)\\n)?"},
    /* .NET, Java, Node.js, Python and Ruby. */
    {EXITS | CRASH_AT_ABORT, 20, at_frame,
     "^(Unhandled exception\\.|Process terminated\\.|(?=Stack overflow\\.))\\s?"
     "(?<what>.*)\\n( ---> (?<root>.*)\\n)*+" STACK},
    {EXITS, 20, at_frame,
     "^Exception in thread \".*?\" (?<what>.*)\\n" STACK CAUSES},
    {EXITS, 20, at_frame,
     "^ *\\^+\\n+(?<what>.+)\\n((?!Node\\.js v| *\\^+\\n).*\\n)*+Node\\.js "
     "v.*\\n"},
    /* With -m, buffered output follows the traceback. */
    {EXITS, G_MAXINT, python_frame,
     "^" TRACEBACK ".*in _run_module_as_main\\n" INDENTED "(?<what>.+)\\n"},
    {CRASH_AT_EXIT, 3, python_frame,
     "^" TRACEBACK ".*in <module>\\n" INDENTED "(?<what>.+)\\n"},
    {CRASH_AT_EXIT, 0, python_frame, "^" TRACEBACK INDENTED "(?<what>.+)\\n"},
    {CRASH_AT_EXIT, 3, ruby_frame,
     "^\\S+:\\d+:in .*?': (?<more>.*) \\((?<what>[A-Z][\\w:]*)\\)\\n"
     "((.*\\n){0,6}? +from .*\\n)?" INDENTED},
    /* The program's own handler has printed the error. */
    {CRASH_AT_EXIT, 0, at_frame,
     "^(?<what>\\S.*)\\n +at .*\\n" INDENTED CAUSES "(}?\\n)*"},
    {CRASH_AT_ABORT, 1, NULL,
     "^(?<what>(?=\\S).*((?i)assert|check failed|fatal|panic|terminat(ing|e "
     "called)|"
     "double free|corrupt|smashing|\\w\\(\\): ).*)\\n"},
    {CRASH_AT_START, 0, python_frame,
     "^.*" TRACEBACK INDENTED "(?<what>.+)\\n"},
    /* Python with a message of several lines, or a group of exceptions. */
    {FALLBACK, 1, python_frame,
     "^" TRACEBACK ".*in <module>\\n" INDENTED "(?<what>.+)\\n((.*\\n){0,40}?"
     "\\(Background on .*\\n|( .*\\n|\\n)*+)"},
    {FALLBACK, 3, python_frame,
     "^ +\\| " TRACEBACK "( +\\|  .*\\n)++ +\\| (?<what>.+)\\n"
     "(.*\\n){0,40}? +\\+-{9,}\\n"},
    /* Node.js in a long line of code, or under a program that has started
     * it. */
    {FALLBACK, 20, at_frame,
     "^(?<what>\\S.*)\\n +at .*\\n" INDENTED "(}?\\n)*+"
     "(Node\\.js v|.*\\[nodemon\\] app crashed|npm (ERR!|error)|error Command "
     "failed)"},
    {FALLBACK, 3, php_frame,
     "^.*?Fatal error: +Uncaught (?<what>.*?)( in \\S+:\\d+)?\\n"
     "(.*\\n){1,400}? +thrown in .*\\n"},
    /* Go logs an error with its stack. Each wrapper may add a stack. */
    {FALLBACK, 0, NULL,
     "^(?!goroutine \\d)(?<what>\\S.*)\\n" GO_STACK
     "((?<more>\\S.*)\\n" GO_STACK ")*+(\\n|exit status \\d+\\n)*+"},
    /* Rust's main() returns an error of the crate anyhow. */
    {FALLBACK, 0, NULL,
     "^Error: (?<what>.*)\\n(\\nCaused by:\\n( +(\\d+: )?(?<more>.*)\\n)++)?"
     "\\nStack backtrace:\\n( .*\\n|\\n)*+"},
};

/* Returns a borrowed regex for the static @pattern. */
static const GRegex *
compiled(const char *pattern)
{
    static _Thread_local GHashTable *known;
    GRegex *regex;

    known = known ?: g_hash_table_new(NULL, NULL);
    if ((regex = g_hash_table_lookup(known, pattern)) == NULL) {
        regex = g_regex_new(pattern,
                            G_REGEX_RAW | G_REGEX_DUPNAMES | G_REGEX_MULTILINE |
                                G_REGEX_NEWLINE_LF,
                            0, NULL);
        g_assert(regex != NULL);
        g_hash_table_insert(known, (char *)pattern, regex);
    }
    return regex;
}

/* Returns NULL if the group is missing or empty. The caller owns the text. */
static char *
group(const GMatchInfo *match, const char *name)
{
    g_autofree char *text = g_match_info_fetch_named(match, name);

    return text != NULL && *text != '\0' ? g_steal_pointer(&text) : NULL;
}

/* Returns "FUNCTION (FILE)", one of them, or NULL. Compilers number closures,
 * so those numbers are left out. The caller owns the text. */
static char *
place_of(const GMatchInfo *match)
{
    g_autofree char *function = group(match, "function");
    g_autofree char *path = group(match, "file");
    g_autofree char *file = path != NULL ? g_path_get_basename(path) : NULL;
    g_autofree char *text = function != NULL && file != NULL
                                ? g_strdup_printf("%s (%s)", function, file)
                                : g_strdup(function ?: file);

    return text == NULL ? NULL
                        : g_regex_replace_literal(
                              compiled("(?<=\\.func|\\$|__|\\||DisplayClass)"
                                       "\\d[\\d_]*|::h[0-9a-f]{16}|"
                                       "\\[[0-9a-f]+\\]"),
                              text, -1, 0, "", 0, NULL);
}

/* Both arguments and the result may be NULL. The caller owns the result. */
static char *
own_frame(const char *pattern, const char *text)
{
    g_autoptr(GMatchInfo) match = NULL;

    return pattern != NULL && text != NULL &&
                   g_regex_match(compiled(pattern), text, 0, &match)
               ? place_of(match)
               : NULL;
}

static void
store(char *out, size_t size, const char *text)
{
    g_autofree char *clean = commands_companion_clean(slice_text(text ?: ""));
    g_autofree char *part = failure_text_shorten(clean, size / 2, size / 3);

    g_strlcpy(out, part, size);
}

static void
fill(CrashCause *report, unsigned row, const GMatchInfo *match)
{
    const char *pattern = rows[row].frame;
    g_autofree char *all = g_match_info_fetch(match, 0);
    g_autofree char *code = group(match, "code"), *more = group(match, "more");
    g_autofree char *what = group(match, "root") ?: group(match, "what");
    g_autofree char *end = group(match, "end");
    g_autofree char *text = g_strjoin(": ", code ?: what, more, NULL);
    g_autofree char *plain = failure_text_plain(text);
    g_autofree char *frame = own_frame(pattern, g_strrstr(all, "\nCaused by: "))
                                 ?: own_frame(pattern, all);
    g_autofree char *other = NULL;

    report->sanitizer = rows[row].searches == ALWAYS;
    report->complete = frame != NULL || end != NULL;
    frame = frame ?: place_of(match);
    /* It is chance which access of a race comes first. */
    other =
        report->sanitizer ? own_frame(pattern, strstr(all, "Previous ")) : NULL;
    store(report->what, sizeof report->what, text);
    store(report->plain, sizeof report->plain, code ?: plain);
    store(report->frame, sizeof report->frame,
          other != NULL && g_strcmp0(other, frame) < 0 ? other : frame);
}

bool
crash_report_read(const char *text, CrashSearch search, CrashCause *report)
{
    bool at_start = search == CRASH_AT_START;
    int best = 0;

    *report = (CrashCause){0};
    for (unsigned i = 0; i < G_N_ELEMENTS(rows); i++) {
        g_autoptr(GMatchInfo) match = NULL;
        bool found =
            (rows[i].searches & search) != 0 &&
            g_regex_match(compiled(rows[i].pattern), text,
                          at_start ? G_REGEX_MATCH_ANCHORED : 0, &match);

        if (found && at_start) {
            fill(report, i, match);
            return true;
        }
        for (; found; found = g_match_info_next(match, NULL)) {
            unsigned after = 0;
            int start, end;

            g_match_info_fetch_pos(match, 0, &start, &end);
            for (int at = end; text[at] != '\0' && after <= rows[i].after;
                 at++) {
                after += text[at] == '\n';
            }
            if (start >= best && after <= rows[i].after) {
                fill(report, i, match);
                best = end;
            }
        }
    }
    if (best == 0 && search == CRASH_AT_EXIT) {
        return report->fallback = crash_report_read(text, FALLBACK, report);
    }
    return best > 0;
}
