/* SPDX-License-Identifier: Apache-2.0 */
/* The format has no standard. This reads what its writers have in common. */
#include "sim/linux/verdicts/test_junit.h"

#include <string.h>

#include "nodes/text_start.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/test_times.h"
#include "sim/util/utf16.h"

typedef struct Reading {
    TestReport *report;
    TestTimes *times;
    SimTime now;
    GArray *due;     /* of unsigned: `found` at the end of each open suite */
    unsigned found;  /* failures and errors so far */
    bool lacks;      /* a suite counts more of them than it has */
    char suite[256]; /* its name, until a suite ends */
    bool is_todo;    /* the case is expected to fail */
    bool in_case;    /* within <testcase> */
    bool wants_text; /* within a failure whose attributes say nothing */
} Reading;

static const char *
attribute(const char **names, const char **values, const char *name)
{
    for (; *names != NULL; names++, values++) {
        if (strcmp(*names, name) == 0) {
            return *values;
        }
    }
    return "";
}

static unsigned
number(const char **names, const char **values, const char *name)
{
    return (unsigned)MIN(
        g_ascii_strtoull(attribute(names, values, name), NULL, 10), 1u << 24);
}

static TestCase *
last_case(const Reading *reading)
{
    GArray *cases = reading->report->cases;

    return &g_array_index(cases, TestCase, cases->len - 1);
}

static void
begin_case(Reading *reading, const char **names, const char **values,
           const char *nameless)
{
    const char *given = attribute(names, values, "classname");
    /* Node.js gives all tests this class. */
    const char *class = strcmp(given, "test") == 0 ? reading->suite : given;
    const char *name = attribute(names, values, "name");
    double seconds = g_ascii_strtod(attribute(names, values, "time"), NULL);
    g_autofree char *whole = *class == '\0' || g_str_has_prefix(name, class)
                                 ? g_strdup(name)
                                 : g_strconcat(class, ".", name, NULL);
    g_autofree char *clean =
        commands_companion_clean(slice_text(*whole != '\0' ? whole : nameless));
    static const char *const idle[] = {"notrun", "disabled", "skipped", NULL};
    bool skipped = g_strv_contains(idle, attribute(names, values, "status"));

    reading->is_todo = false;
    if (*attribute(names, values, "time") != '\0') {
        test_times_mark(reading->times, clean, reading->now);
        test_times_duration(reading->times, seconds);
        test_times_claim(reading->times, clean, reading->report->cases->len);
    }
    test_report_add(reading->report, clean,
                    skipped ? TEST_SKIPPED : TEST_PASSED, reading->now);
}

/* Surefire lists the further attempts of a test within its case. */
static bool
is_attempt(const Reading *reading, const char *element)
{
    static const char *const attempts[] = {"flakyFailure", "flakyError",
                                           "rerunFailure", "rerunError", NULL};

    return reading->in_case && g_strv_contains(attempts, element);
}

static void
on_start(G_GNUC_UNUSED GMarkupParseContext *context, const char *element,
         const char **names, const char **values, void *data,
         G_GNUC_UNUSED GError **error)
{
    Reading *reading = data;
    const char *message = attribute(names, values, "message");
    const char *type = attribute(names, values, "type");
    bool fails =
        g_str_equal(element, "failure") || g_str_equal(element, "error");

    if (is_attempt(reading, element)) {
        test_report_add(reading->report, last_case(reading)->name, TEST_PASSED,
                        reading->now);
        fails = true;
    }
    reading->found += fails;
    if (fails && !reading->in_case) {
        begin_case(reading, names, values, "the suite itself");
    }
    if (g_str_has_prefix(element, "testsuite")) {
        unsigned due = reading->found + number(names, values, "failures") +
                       number(names, values, "errors");

        g_array_append_val(reading->due, due);
        g_strlcpy(reading->suite, attribute(names, values, "name"),
                  sizeof reading->suite);
    } else if (strcmp(element, "testcase") == 0) {
        begin_case(reading, names, values, "without a name");
        reading->in_case = true;
    } else if (!(reading->in_case || fails) ||
               last_case(reading)->outcome == TEST_FAILED) {
        return;
    } else if (strcmp(element, "skipped") == 0) {
        last_case(reading)->outcome = TEST_SKIPPED;
        reading->is_todo = strcmp(type, "todo") == 0;
    } else if (fails && !reading->is_todo) {
        /* Java has the class of an exception only in `type`. */
        bool typed =
            (strchr(type, '.') != NULL || strstr(type, "Assertion") != NULL) &&
            strstr(message, type) == NULL;

        last_case(reading)->outcome = TEST_FAILED;
        last_case(reading)->message =
            typed ? g_strconcat(type, ": ", message, NULL) : g_strdup(message);
        reading->wants_text =
            *message == '\0' || g_ascii_strcasecmp(message, "failed") == 0;
    }
}

static void
on_end(G_GNUC_UNUSED GMarkupParseContext *context, const char *element,
       void *data, G_GNUC_UNUSED GError **error)
{
    Reading *reading = data;

    reading->wants_text = false;
    reading->in_case &= strcmp(element, "testcase") != 0;
    if (g_str_has_prefix(element, "testsuite")) {
        unsigned last = reading->due->len - 1;

        reading->lacks |=
            g_array_index(reading->due, unsigned, last) > reading->found;
        g_array_set_size(reading->due, last);
        reading->suite[0] = '\0';
    }
}

static void
on_text(G_GNUC_UNUSED GMarkupParseContext *context, const char *text,
        size_t size, void *data, G_GNUC_UNUSED GError **error)
{
    Reading *reading = data;

    if (reading->wants_text && strspn(text, " \t\r\n") < size) {
        g_free(last_case(reading)->message);
        last_case(reading)->message = g_strchug(g_strndup(text, size));
        reading->wants_text = false;
    }
}

/* Without a byte order mark, the zero byte of the first character shows UTF-16.
 * The caller owns the text. */
static char *
as_utf8(Slice xml)
{
    const char *bytes = (const char *)xml.data;
    char *text = text_start_is_utf16(bytes, xml.size)
                     ? utf16_decode(bytes, xml.size)
                     : NULL;

    return text ?: g_utf8_make_valid(bytes, (gssize)xml.size);
}

bool
test_junit_read(TestReport *report, Slice xml, SimTime now, GError **error)
{
    static const GMarkupParser parser = {on_start, on_end, on_text, NULL, NULL};
    g_autoptr(GArray) due = g_array_new(FALSE, FALSE, sizeof(unsigned));
    Reading reading = {report, test_times_new(), now, .due = due};
    unsigned first = report->cases->len;
    g_autoptr(GMarkupParseContext) context = g_markup_parse_context_new(
        &parser, G_MARKUP_TREAT_CDATA_AS_TEXT, &reading, NULL);
    g_autofree char *valid = as_utf8(xml);
    g_autoptr(GString) text = g_string_new(strchr(valid, '<'));

    if (!g_markup_parse_context_parse(context, text->str, (gssize)text->len,
                                      error) ||
        !g_markup_parse_context_end_parse(context, error)) {
        g_array_set_size(report->cases, first);
        test_times_free(reading.times);
        return false;
    }
    test_times_place(reading.times, report->cases, true);
    test_times_free(reading.times);
    if (reading.lacks && report->cut == NULL) {
        report->cut = g_strdup(TEST_REPORT_LACKS);
    }
    report->seen = true;
    return true;
}
