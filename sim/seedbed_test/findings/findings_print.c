/* SPDX-License-Identifier: Apache-2.0 */
/* Prints the summary of a test. summary.json has all that it leaves out. */
#include <inttypes.h>
#include <string.h>

#include "sim/linux/requests/reader.h"
#include "sim/linux/util/pattern.h"
#include "sim/report/report.h"
#include "sim/run/run_cost.h"
#include "sim/seedbed_test/findings/findings.h"
#include "sim/seedbed_test/tries/judge/try_rules.h"
#include "sim/util/json_read.h"
#include "sim/util/shell_word.h"

#define SUSPECTS_SHOWN 10u
#define RED_SHOWN      10u
#define GROUPS_SHOWN   4u

/* The arguments for "%" PRIu64 " word%s". */
#define COUNT(number) (uint64_t)(number), (number) == 1 ? "" : "s"

/* Adds one line. The texts of programs must not control the terminal. */
static void G_GNUC_PRINTF(3, 4)
    line(GString *out, const char *head, const char *format, ...)
{
    g_autofree char *text = NULL, *valid = NULL;
    va_list arguments;

    va_start(arguments, format);
    text = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    for (char *at = text; *at != '\0'; at++) {
        *at = (char)(g_ascii_iscntrl(*at) ? ' ' : *at);
    }
    valid = g_utf8_make_valid(text, -1);
    g_string_append_printf(out, "%-8s %s\n", head, valid);
}

const char *
findings_badge(const Finding *finding)
{
    return finding->red                     ? "FAILED"
           : finding->level == FINDINGS_BUG ? "BUG"
           : finding->rank < 0              ? "ROUGH"
                                            : "SUSPECT";
}

const char *
findings_rough(int64_t rank)
{
    static const char *const sorts[] = {
        [-TRY_ROUGH_OVERLAP] = "a request fails if another overlaps it",
        [-TRY_ROUGH_RESPONSE] = "a fault gives a misleading response",
        [-TRY_ROUGH_RETRY] =
            "a failed request is half done until it is retried",
        [-TRY_ROUGH_FALLBACK] = "a read hides a fault, and returns less",
        [-TRY_ROUGH_SIDE_DATA] =
            "only what seems to be a log or a session differs",
        [-TRY_ROUGH_BOTH_WIN] =
            "a double click succeeds twice, with one effect"};

    return rank < 0 && rank > -(int64_t)G_N_ELEMENTS(sorts) ? sorts[-rank] : "";
}

/* The stored texts stay as they are, because accepted entries match them. */
char *
findings_brief(const char *text)
{
    static const char *const edits[][2] = {
        {"(?i)(?<= )(?|(SELECT) (?:(?:(?! before either | overtakes ).)*?"
         "( FROM [^ (]+)|(?=\\S+, ))|(INSERT INTO|DELETE FROM|"
         "UPDATE(?= \\S+ SET))( [^ (]+))"
         ".*?(?= overtakes | before either | \\(\\S+:\\d+\\)|$)",
         "\\1\\2"},
        {"(?<![^ (])(\\S+) \\1\\.", "\\1 "},
        {"(?<= )(#|\\w*[0-9a-f]{8}([-_]?[0-9a-f]{4}){6})\\.(?=\\w)", ""},
        {"serves both in step from:", "serves both at once, from:"}};
    char *brief = g_strdup(text);

    for (size_t i = 0; i < G_N_ELEMENTS(edits); i++) {
        g_autofree char *old = brief;

        brief = g_regex_replace(pattern_of(edits[i][0]), old, -1, 0,
                                edits[i][1], 0, NULL)
                    ?: g_strdup(old);
    }
    return brief;
}

static void
brief_line(GString *out, const char *head, const char *text)
{
    g_autofree char *brief = findings_brief(text);

    line(out, head, "%.*s", g_str_equal(head, "rough") ? INT_MAX : 600, brief);
}

static JsonNode *
source_of(const Finding *finding, const char *member)
{
    JsonNode *stack = json_read_member(finding->detail, member), *frame;

    for (unsigned i = 0; (frame = json_read_item(stack, i)) != NULL &&
                         !json_read_number(frame, "is_source");
         i++) {
    }
    return frame;
}

JsonNode *
findings_source(const Finding *finding)
{
    return source_of(finding, "stack");
}

/* Returns @text with the line of @frame, if any. The caller owns it. */
static char *
with_line(const char *text, JsonNode *frame)
{
    const char *key = json_read_member(frame, "path") ? "path" : "file";

    return frame == NULL ? g_strdup(text)
                         : g_strdup_printf("%.300s (%s:%" PRId64 ")", text,
                                           json_read_text(frame, key),
                                           json_read_number(frame, "line"));
}

char *
findings_headline(const Finding *finding)
{
    return with_line(finding->what, findings_source(finding));
}

char *
findings_cause(const Finding *finding)
{
    g_autofree char *read = with_line(json_read_text(finding->detail, "read"),
                                      source_of(finding, "other_stack"));

    return read[0] == '\0'
               ? g_strdup(finding->cause)
               : g_strdup_printf("both pass %s before either has committed %s",
                                 read,
                                 json_read_text(finding->detail, "write"));
}

/* For classes, and for the parts of races. */
static const char *const cures[][2] = {
    {"exit restart", "Handle the error, also on idle connections and in jobs."},
    {"no-recovery", "Discard a broken connection, and open a new one."},
    {"wrong-status", "Return a 5xx when a dependency fails."},
    {"wrong-content", "Return a 5xx, unless the fallback is intended."},
    {"wrong-later", "Update caches and memory only after the commit."},
    {"lost", "Fail the request, or commit the work to an outbox and retry."},
    {"doubled again", "Make the work idempotent, with a key that is unique."},
    {"other wrong-value", "Use one transaction, and make retries idempotent."},
    {"half-done needs-retry", "Use one transaction, or let a retry finish."},
    {"left-behind", "Undo the change on errors, or let it expire."},
    {"no-retry", "Mark a request as done only when its work is committed."},
    {"no-answer", "Set time-outs, and respond on every error path."},
    {"pending", "Let workers reclaim jobs that nobody has acknowledged."},
    {"hidden-error", "Pass the error on instead of a default value."},
    {"twins", "Use a unique index, an atomic update, or lock before reading."},
    {"pairs", "Lock the row before reading, or write only changed columns."},
    {"server-error", "Catch the conflict, and retry or return a 4xx."},
    {"stale-read", "Fill the cache only if the row's version is unchanged."},
    {"late", "Publish after commits, claim jobs atomically, check versions."},
    {"restart-app", "Keep progress in a store, and finish work on SIGTERM."},
    {"restart-app-refused", "Retry at the start, or exit."},
    {"restart-store", "Reconnect, and then restore scripts and subscriptions."},
    {"repeat", "Release connections and locks on every error path."},
    {"throttle", "Treat 429 as temporary: keep the work, and retry later."},
    {"reorder", "Ignore events that are not newer than the stored state."}};

const char *
findings_cure(const Finding *finding)
{
    g_autofree char *class = g_strdelimit(g_strdup(finding->kind), ":", '\0');
    const char *part = json_read_text(finding->detail, "part"), *cure = "";

    for (size_t i = 0; !finding->random && i < G_N_ELEMENTS(cures); i++) {
        if (strchr(part, '-') != NULL && g_str_equal(part, cures[i][0])) {
            return cures[i][1];
        }
        cure = word_list_has(class, cures[i][0]) ||
                       (g_str_has_prefix(cures[i][0], class) &&
                        g_str_equal(json_read_text(finding->detail, "fault"),
                                    cures[i][0]))
                   ? cures[i][1]
                   : cure;
    }
    return cure;
}

/* The headline names only one of the tables that a lost commit has written. */
static void
put_losses(GString *out, const Finding *finding)
{
    JsonNode *tables = json_read_member(finding->detail, "tables"), *one;
    g_autoptr(GString) names = g_string_new(NULL);

    for (unsigned i = 0; (one = json_read_item(tables, i)) != NULL; i++) {
        const char *name = json_read_text(one, "table");
        g_autofree char *words = g_strconcat(" ", name, " ", NULL);

        if (g_str_equal(json_read_text(one, "verdict"), "lost") &&
            json_read_number(one, "doubt") == 0 &&
            strstr(finding->what, words) == NULL) {
            g_string_append_printf(
                names, "%s %s", names->len > 0 ? "," : "also lost in:", name);
        }
    }
    if (names->len > 0 && g_str_has_prefix(finding->kind, "lost:")) {
        brief_line(out, "", names->str);
    }
}

char *
findings_describe(const Finding *finding)
{
    static const char *const units[2][2] = {{"tries", "try"},
                                            {"seeds", "seed"}};
    JsonNode *tests = json_read_member(finding->detail, "tests"), *test;
    g_auto(GStrv) notes = findings_notes(finding);
    g_autofree char *headline = findings_headline(finding);
    g_autofree char *cause = findings_cause(finding);
    GString *out = g_string_new(NULL);

    brief_line(out, findings_badge(finding), headline);
    brief_line(out, "", cause);
    put_losses(out, finding);
    for (unsigned i = 0; i <= GROUPS_SHOWN && (test = json_read_item(tests, i));
         i++) {
        const char *message = json_read_text(test, "message");

        /* The first line has the exception, which says more than the exit. */
        if (json_read_number(test, "is_test") ||
            !*json_read_text(finding->detail, "error")) {
            line(out, "", "%s: %.200s",
                 i < GROUPS_SHOWN ? json_read_text(test, "name") : "more tests",
                 i == 0 && *message ? message : "failed");
        }
    }
    for (char **note = notes; *note != NULL; note++) {
        g_autofree char *brief =
            finding->experiment == TRY_METHOD__LATE || !strpbrk(*note, ":`")
                ? findings_brief(*note)
                : NULL;

        line(out, "", "%.200s", brief ?: *note);
    }
    for (unsigned i = 0; i < MIN(finding->also->len, GROUPS_SHOWN); i++) {
        g_autofree char *brief = findings_brief(finding->also->pdata[i]);

        line(out, "", "also: %.200s%s", brief,
             i + 1 == GROUPS_SHOWN && i + 1 < finding->also->len ? "; and more"
                                                                 : "");
    }
    if (finding->seeds > 0) {
        line(out, "", "%" PRIu64 " random seed%s failed in the same way",
             COUNT(finding->seeds));
    }
    if (finding->unrepeated[0] != '\0') {
        line(out, "", "%s", finding->unrepeated);
    }
    if (*findings_cure(finding) != '\0') {
        line(out, "", "usual cure: %s", findings_cure(finding));
    }
    line(out, "", "%" PRIu64 " %s; %s", finding->tries,
         units[finding->random][finding->tries == 1],
         finding->path ?: "no folder");
    return g_string_free(out, FALSE);
}

static void
put_red(GString *out, const Findings *findings)
{
    const Finding *red =
        &g_array_index(findings->all, Finding,
                       findings->bugs + findings->suspects - findings->red);
    const char *path = NULL;

    line(out, findings->broken ? "ERROR" : "FAILED",
         "%" PRIu64 " test%s failed %s", COUNT(findings->red), red->cause);
    for (unsigned i = 0; i < findings->red; i++) {
        g_assert(red[i].red);
        path = path ?: red[i].path;
        if (i < RED_SHOWN) {
            line(out, "", "%.200s", red[i].what);
        }
    }
    line(out, "", "%s%s", findings->red > RED_SHOWN ? "more on the page; " : "",
         path ?: "no folder");
    g_string_append_c(out, '\n');
}

static void
put_excused(GString *out, JsonNode *excused)
{
    g_auto(GStrv) names = g_new0(char *, GROUPS_SHOWN + 2);
    g_autofree char *list = NULL;
    unsigned count = 0, named = 0;

    for (JsonNode *one; (one = json_read_item(excused, count)); count++) {
        g_autofree char *subject =
            findings_brief(json_read_text(one, "subject"));

        if (json_read_number(one, "guessed") && named <= GROUPS_SHOWN &&
            !g_strv_contains((const char **)names, subject)) {
            names[named] =
                g_strdup(named < GROUPS_SHOWN ? subject : "and more");
            named++;
        }
    }
    list = g_strjoinv(", ", names);
    if (named > 0) {
        line(out, "excused", "only by a guess: %s", list);
    }
}

static void
put_notes(GString *out, const Findings *findings)
{
    const SweepSummary *sweep = findings->sweep;
    uint64_t untried = findings->requests->len - findings->reached;
    unsigned rough = findings->rough - findings->rough_failing;
    unsigned spared = findings->bugs + findings->suspects - findings->failing;
    JsonNode *limit;

    if (untried + findings->left > 0 && !findings->broken) {
        line(out, "left",
             "%" PRIu64 " planned %s%s; %" PRIu64
             " of %u statements got no fault",
             findings->left, findings->left == 1 ? "try" : "tries",
             findings->part->own_shards > 1 ? ", with those of other shards"
                                            : "",
             untried, findings->requests->len);
    }
    put_excused(out, findings->excused);
    if (findings->failing > findings->bugs + findings->rough_failing) {
        line(out, "note", "--strict counts suspects and rough edges, too");
    }
    if (findings->strict && spared > 0) {
        line(out, "note",
             "--strict leaves out %" PRIu64 " suspect%s and %" PRIu64
             " rough edge%s of experiments that are not set to `strict`",
             COUNT(spared - rough), COUNT(rough));
    }
    for (unsigned i = 0; (limit = json_read_item(findings->limits, i)); i++) {
        line(out, findings_limit_label(limit), "%s",
             json_read_text(limit, "text"));
    }
    if (json_read_number(findings->baseline, "compiles")) {
        line(out, "hint", RUN_COST_COMPILES);
    }
    if (findings->error != NULL) {
        line(out, "errors", "in %" PRIu64 " of %" PRIu64 " tries, such as: %s",
             findings->outcomes[FINDINGS_ERROR], findings->tries,
             findings->error);
    }
    for (unsigned i = 0; i < sweep->known->len; i++) {
        const ResultsKnown *one = &g_array_index(sweep->known, ResultsKnown, i);
        bool partial = findings->partial || findings->tries == 0;

        for (size_t k = 0; k < SCENARIO_EXPERIMENTS; k++) {
            partial |= g_str_equal(findings->experiments[k].setting, "off");
        }
        line(out, "known", "%s <- %s", one->name,
             one->runs > 0 ? one->reason
             : partial     ? "did not occur in this partial test"
                           : "did not occur; if it is fixed, remove its entry");
    }
}

static void
put_command(GString *out, const char *verb, const char *folder)
{
    if (folder != NULL) {
        g_autofree char *command = shell_word_command(verb, folder);

        line(out, verb, "%s", command);
    }
}

static void
put_next(GString *out, const Findings *findings)
{
    const MergePart *part = findings->part;
    g_autofree char *page = g_build_filename(part->folder, REPORT_FILE, NULL);
    const char *first = NULL, *random = NULL;

    for (unsigned i = 0; i < findings->bugs + findings->suspects; i++) {
        const Finding *one = &g_array_index(findings->all, Finding, i);

        first = first ?: one->path;
        random = random ?: one->random ? one->path : NULL;
    }
    line(out, "page", "%s", page);
    put_command(out, "replay", first);
    put_command(out, "shrink", random);
    put_command(out, "retest",
                first != NULL && !findings->broken ? part->folder : NULL);
    put_command(out, "accept",
                findings->failing > 0 && !findings->broken ? part->folder
                                                           : NULL);
    if (findings->interrupted ||
        (!findings->broken && findings->left + findings->unconfirmed > 0 &&
         part->own_shards == 1)) {
        /* A command with a hidden secret cannot be pasted. */
        g_string_append_printf(
            out,
            strstr(part->options.command, "***")
                ? "continue repeat your command, with --resume after `test`\n"
                : "continue %s --resume\n",
            part->options.command);
    }
}

char *
findings_counts(const Findings *findings)
{
    g_autofree char *red =
        g_strdup_printf(", %" PRIu64 " failed test%s", COUNT(findings->red));

    return findings->broken
               ? g_strdup("the tests fail without faults, so nothing was tried")
               : g_strdup_printf("%" PRIu64 " bug%s, %" PRIu64 " suspect%s%s",
                                 COUNT(findings->bugs - findings->red),
                                 COUNT(findings->suspects - findings->rough),
                                 findings->red > 0 ? red : "");
}

char *
findings_coverage(const Findings *findings)
{
    const char *whose = findings->part->own_shards > 1 ? " of this shard" : "";
    int64_t passed = json_read_number(findings->baseline, "passed");
    const FindingsExperiment *twins = &findings->experiments[TRY_METHOD__TWINS];
    GString *out = g_string_new(NULL);

    if (findings->rough_failing > 0) {
        g_string_append_printf(out,
                               " --strict fails on %" PRIu64 " rough edge%s.",
                               COUNT(findings->rough_failing));
    }
    if (passed > 0) {
        g_string_append_printf(
            out, " %" PRIu64 " test%s passed without faults.", COUNT(passed));
    }
    if (findings->routes > 0) {
        g_string_append_printf(
            out, " Surveyed %" PRIu64 " of %" PRIu64 " writing route%s%s.",
            findings->surveyed, COUNT(findings->routes),
            findings->surveyed > 0 && findings->struck == 0
                ? ", but only for races"
                : "");
    }
    if (twins->tries > 0 &&
        twins->struck + findings->experiments[TRY_METHOD__PAIRS].struck == 0) {
        g_string_append(out, " No race could be tried.");
    }
    if (findings->partial && findings->verdict == RUN_PASS) {
        g_string_append(out, " The pass is partial.");
    }
    if (findings->fresh_reached < findings->fresh) {
        g_string_append_printf(
            out, " Tried only %" PRIu64 " of %" PRIu64 " new statement%s%s.",
            findings->fresh_reached, COUNT(findings->fresh), whose);
    } else if (findings->fresh > 0) {
        g_string_append_printf(out,
                               " Tried all new statements%s (%" PRIu64 ").",
                               whose, findings->fresh);
    }
    return g_string_free(out, FALSE);
}

void
findings_print(FILE *stream, const Findings *findings)
{
    static const char *const words[] = {"PASS", "VIOLATED", "UNKNOWN"};
    g_autofree char *counts = findings_counts(findings);
    g_autofree char *coverage = findings_coverage(findings);
    unsigned suspects =
        MIN(findings->suspects - findings->rough, SUSPECTS_SHOWN);
    g_autoptr(GString) out = g_string_new(NULL);

    g_assert(findings->bugs + findings->suspects <= findings->all->len);
    g_string_printf(out, "%s  %s.", words[findings->verdict], counts);
    if (findings->verdict == RUN_UNKNOWN) {
        g_string_append_printf(out, " No verdict: %.*s.",
                               (int)strcspn(findings->unknown, ";\n"),
                               findings->unknown);
    }
    g_string_append_printf(out, "%s\n\n", coverage);
    for (unsigned i = 0; i < findings->bugs - findings->red + suspects; i++) {
        g_autofree char *text =
            findings_describe(&g_array_index(findings->all, Finding, i));

        g_string_append_printf(out, "%s\n", text);
    }
    if (findings->suspects - findings->rough > suspects) {
        line(out, "more", "%" PRIu64 " suspect%s on the page",
             COUNT(findings->suspects - findings->rough - suspects));
    }
    if (findings->red > 0) {
        put_red(out, findings);
    }
    for (unsigned i = 0; i < findings->edges->len; i++) {
        brief_line(out, "rough", findings->edges->pdata[i]);
    }
    if (findings->unknown != NULL && !findings->broken) {
        line(out, findings->verdict == RUN_UNKNOWN ? "unknown" : "partial",
             "%s", findings->unknown);
    }
    put_notes(out, findings);
    fputs(out->str, stream);
    if (findings->sweep->outcome.merge != NULL) {
        merge_print(stream, findings->sweep->outcome.merge);
    }
    put_next(g_string_truncate(out, 0), findings);
    fputs(out->str, stream);
}
