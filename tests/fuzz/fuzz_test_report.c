/* SPDX-License-Identifier: Apache-2.0 */
/* Reads any bytes as JUnit XML, as the output of a test runner, and as a crash.
 * Each test that is found must give one line of JSON. */
#include <string.h>

#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/crash_report.h"
#include "sim/linux/verdicts/test_junit.h"
#include "sim/linux/verdicts/test_output.h"
#include "sim/linux/verdicts/test_wording.h"
#include "sim/util/json_read.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void
check_case(const TestCase *one)
{
    g_autoptr(GString) line = g_string_new(NULL);
    g_autoptr(JsonNode) json = NULL;

    g_assert_null(strchr(one->name, '\n'));
    g_assert_true(g_utf8_validate(one->message ?: "", -1, NULL));
    g_assert_cmpuint(one->earliest, <=, one->latest);
    test_wording_read(one->message ?: "");
    test_report_write(one, 1, line);
    g_assert_true(strchr(line->str, '\n') == line->str + line->len - 1);
    json = json_read_parse(line->str);
    g_assert_nonnull(json);
}

int
LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    g_autoptr(GString) printed = g_string_new(NULL);
    g_autoptr(GError) error = NULL;
    TestOutput *output = test_output_new();
    TestReport report = test_report_make();
    SimTime now = SIM_S;

    g_log_set_always_fatal(G_LOG_LEVEL_CRITICAL | G_LOG_LEVEL_WARNING);
    for (size_t at = 0; at < size; now += SIM_S) {
        const uint8_t *end = memchr(data + at, '\n', size - at) ?: data + size;
        Slice line = slice_of(data + at, (size_t)(end - data) - at);
        g_autofree char *clean = commands_companion_clean(line);

        test_output_open_line(output, slice_sub(line, 0, line.size / 2), now);
        test_output_line(output, line, now);
        g_string_append_printf(printed, "%s\n", clean);
        at += line.size + 1;
    }
    if (!test_junit_read(&report, slice_of(data, size), now, &error)) {
        g_assert_true(error != NULL && report.cases->len == 0);
    }
    test_report_join(&report, test_output_end(output));
    for (unsigned i = 0; i < report.cases->len; i++) {
        check_case(&g_array_index(report.cases, TestCase, i));
    }
    for (unsigned how = CRASH_AT_START; how <= CRASH_AT_ABORT; how *= 2) {
        crash_report_read(printed->str, how, &(CrashCause){0});
    }
    test_report_clear(&report);
    test_output_free(output);
    return 0;
}
