/* SPDX-License-Identifier: Apache-2.0 */
/* A JUnit file says more than the printed lines, so it replaces them. */
#include "sim/protocols/commands/command_tests.h"

#include <inttypes.h>
#include <string.h>

#include "sim/protocols/commands/command_state.h"
#include "sim/protocols/commands/commands_companion.h"
#include "sim/protocols/commands/test_junit.h"
#include "sim/protocols/commands/test_output.h"
#include "sim/scenario/scenario_command.h"

/* The defaults of clients[].tests. A test that has waited for a result in vain
 * may have found a loss, so only the timeouts of calls match. */
#define RECOVERY (10 * SIM_S)
#define TOLERATED                                                              \
    "E(CONN(REFUSED|RESET|ABORTED)|TIMEDOUT|PIPE|HOSTUNREACH|NETUNREACH)|"     \
    "Connect(ion)?(Error|Exception)|(Read|Connect|Socket)Timeout|"             \
    "(^|: )timed out$|: EOF\\b|"                                               \
    "(?i)(connect|connection|read|request|operation) timed out|i/o timeout|"   \
    "deadline ?exceeded|connection (was )?(refused|reset|aborted|closed|lost|" \
    "terminated)|closed the connection|broken pipe|no route to host|"          \
    "(network|host) is unreachable|unexpected EOF|socket hang up|"             \
    "fetch failed|service unavailable|bad gateway|gateway time-?out"
/* The default tolerates no failed assertion, whatever words it quotes. */
#define ASSERTION                                                              \
    "(?i)Assertion(Failed)?(Error|Exception)|ComparisonFailure|^assert |"      \
    "assertion (`.*` )?failed|\\bexpect\\(|Expected values to be"

typedef struct Client {
    TestOutput *output; /* NULL before the first line */
    TestReport junit;
    char *cut_path; /* the file that junit.cut is about */
} Client;

typedef struct FaultSpan {
    uint64_t number;
    SimTime began, ended; /* SIM_NEVER: it is still in force */
} FaultSpan;

struct CommandTests {
    Checks *checks;
    Client *clients; /* by id */
    unsigned host_count;
    GArray *faults; /* of FaultSpan */
    uint64_t passed, failed, tolerated, skipped;
    char *first_tolerated; /* its name and reason, or NULL */
    bool by_status; /* a client has ended without results that were read */
};

static bool
is_read(const CommandTests *tests, NodeId id)
{
    const ClientGroup *group =
        scenario_client_group(checks_scenario(tests->checks), id);

    return group != NULL && group->command.log[SCENARIO_LOG_VIOLATION] == NULL;
}

/* Returns true if the run exists for the tests of host @id. */
static bool
is_awaited(const CommandTests *tests, NodeId id)
{
    const Scenario *scenario = checks_scenario(tests->checks);

    return scenario->ends_with_clients && is_read(tests, id) &&
           !scenario_client_group(scenario, id)->background;
}

void
command_tests_fact(CommandTests *tests, const Fact *fact)
{
    SimTime now = checks_now(tests->checks);

    if (fact->kind == FACT_FAULT && fact->fault_kind != FAULT_NONE &&
        fact->fault_kind != FAULT_HEAL_CORE &&
        fact->fault_kind != FAULT_REDRAW) {
        bool lasts = fault_kind_is((FaultKind)fact->fault_kind, FAULT_FOR);
        FaultSpan span = {fact->value, now, lasts ? SIM_NEVER : now};

        g_array_append_val(tests->faults, span);
    } else if (fact->kind == FACT_HEAL ||
               (fact->kind == FACT_RELEASE && fact->fault_kind == FAULT_NONE)) {
        for (unsigned i = 0; i < tests->faults->len; i++) {
            FaultSpan *span = &g_array_index(tests->faults, FaultSpan, i);

            if (span->number == fact->value) {
                span->ended = MIN(span->ended, now);
            }
        }
    }
}

void
command_tests_line(CommandTests *tests, NodeId id, Slice line)
{
    Client *client = &tests->clients[id];

    if (is_read(tests, id)) {
        client->output = client->output ?: test_output_new();
        test_output_line(client->output, line, checks_now(tests->checks));
    }
}

/* A script may write a file in several pieces, and close it after each. */
void
command_tests_junit(CommandTests *tests, NodeId id, Slice payload)
{
    Client *client = &tests->clients[id];
    size_t length = strnlen((const char *)payload.data, payload.size);
    g_autofree char *path =
        commands_companion_clean(slice_sub(payload, 0, length));
    g_autoptr(GError) error = NULL;

    if (!is_read(tests, id) || length == payload.size) {
        return;
    }
    if (g_strcmp0(path, client->cut_path) == 0) {
        g_clear_pointer(&client->junit.cut, g_free);
        g_clear_pointer(&client->cut_path, g_free);
    }
    if (!test_junit_read(
            &client->junit,
            slice_sub(payload, length + 1, payload.size - length - 1),
            checks_now(tests->checks), &error) &&
        client->junit.cut == NULL) {
        g_autofree char *why =
            commands_companion_clean(slice_text(error->message));

        client->junit.cut = g_strdup_printf("%s: %s", path, why);
        client->cut_path = g_steal_pointer(&path);
    }
}

bool
command_tests_own_panic(const CommandTests *tests, NodeId id)
{
    return tests->clients[id].output != NULL &&
           test_output_owns_panic(tests->clients[id].output);
}

static bool
is_tolerated(const CommandTests *tests, NodeId id, const TestCase *one)
{
    const ScenarioCommand *command =
        scenario_command_of(checks_scenario(tests->checks), id);
    const char *pattern = command->log[SCENARIO_LOG_TOLERATE]
                              ?: "(?s)^(?!.*(" ASSERTION ")).*(" TOLERATED ")";
    const char *message = one->message ?: "";
    g_autoptr(GRegex) regex = NULL;
    bool near = false;
    const ClientGroup *group =
        scenario_client_group(checks_scenario(tests->checks), id);
    SimTime recovery = command->recovery ?: RECOVERY;

    for (unsigned i = 0; i < tests->faults->len; i++) {
        const FaultSpan *span = &g_array_index(tests->faults, FaultSpan, i);

        near |= span->began <= one->latest &&
                one->earliest - MIN(one->earliest, span->ended) <= recovery;
    }
    if (!near || group->after_faults > 0 || strcmp(pattern, "none") == 0) {
        return false;
    }
    regex = scenario_command_pattern(pattern, NULL);
    return g_regex_match_full(regex, message, (gssize)strcspn(message, "\n"), 0,
                              0, NULL, NULL);
}

static void
judge_case(CommandTests *tests, NodeId id, const TestCase *one)
{
    g_autofree char *message =
        commands_companion_clean(slice_text(one->message ?: ""));
    Property *property = properties_get(checks_properties(tests->checks),
                                        PROPERTIES_TEST, one->name);

    if (one->outcome == TEST_SKIPPED) {
        tests->skipped++;
    } else if (one->outcome == TEST_PASSED) {
        tests->passed++;
        property->held++;
    } else if (is_tolerated(tests, id, one)) {
        tests->tolerated++;
        property->tolerated++;
        if (tests->first_tolerated == NULL) {
            tests->first_tolerated =
                g_strdup_printf("%s: %s", property->name, message);
        }
    } else {
        tests->failed++;
        checks_break(tests->checks, PROPERTIES_TEST, id, property, message);
    }
}

static void
doubt(CommandTests *tests, NodeId id, const char *what, const char *why)
{
    g_autofree char *name =
        command_state_name(&(CommandChecks){.checks = tests->checks}, id);
    g_autofree char *text = g_strdup_printf("%s %s: %s", name, what, why);

    checks_doubt(tests->checks, text);
}

static void
clear_client(Client *client)
{
    g_clear_pointer(&client->output, test_output_free);
    g_clear_pointer(&client->cut_path, g_free);
    test_report_clear(&client->junit);
}

/* Returns true if a runner may end with @status because @count tests have
 * failed. Besides 1, these are of make, CTest, nextest, Cargo and Mocha. */
static bool
is_status_of(int status, uint64_t count)
{
    return count > 0 &&
           (status == 1 || status == 2 || status == 8 || status == 100 ||
            status == 101 || (uint64_t)status == count);
}

bool
command_tests_judge(CommandTests *tests, NodeId id, int status)
{
    const CommandTests before = *tests;
    Client *client = &tests->clients[id];
    const TestReport *printed =
        client->output != NULL ? test_output_end(client->output) : NULL;
    const TestReport *report =
        client->junit.seen || printed == NULL ? &client->junit : printed;
    const char *cut = client->junit.cut ?: report->cut;
    bool ended = status >= 0, good;

    for (unsigned i = 0; report->seen && i < report->cases->len; i++) {
        judge_case(tests, id, &g_array_index(report->cases, TestCase, i));
        checks_read_fact(tests->checks);
    }
    tests->passed += report->unnamed;
    good = ended && tests->failed == before.failed;
    if (good && cut != NULL) {
        doubt(tests, id, "has not reported all of its tests", cut);
    } else if (good && report->seen && tests->passed == before.passed) {
        bool none = tests->tolerated == before.tolerated;

        doubt(tests, id, none ? "ran no test" : "has no test that passed",
              none ? "all were skipped, or none was found"
                   : "all failures were tolerated; let the tests retry");
    } else if (good && !report->seen && is_awaited(tests, id)) {
        if (report->says_none && !report->says_some) {
            doubt(tests, id, "ran no test", "its output says so");
        } else {
            tests->by_status = true;
        }
    }
    clear_client(client);
    client->junit = test_report_make();
    return tests->failed > before.failed ||
           is_status_of(status, tests->tolerated - before.tolerated);
}

bool
command_tests_have_passed(const CommandTests *tests)
{
    return tests->passed > 0;
}

bool
command_tests_only_status(const CommandTests *tests)
{
    return tests->by_status && tests->passed + tests->failed == 0;
}

void
command_tests_summarise(const CommandTests *tests, GString *out)
{
    if (tests->passed + tests->failed + tests->tolerated + tests->skipped > 0) {
        g_string_append_printf(
            out,
            "  tests       %" PRIu64 " passed, %" PRIu64 " failed, %" PRIu64
            " tolerated, %" PRIu64 " skipped\n",
            tests->passed, tests->failed, tests->tolerated, tests->skipped);
    }
    if (tests->first_tolerated != NULL) {
        char line[COMMAND_LINE_SIZE];

        commands_companion_copy(line, sizeof line,
                                slice_text(tests->first_tolerated));
        g_string_append_printf(out, "  tolerated   %s\n", line);
    }
}

CommandTests *
command_tests_new(Checks *checks, unsigned host_count)
{
    CommandTests *tests = g_new(CommandTests, 1);

    *tests =
        (CommandTests){.checks = checks,
                       .clients = g_new0(Client, host_count + 1),
                       .host_count = host_count,
                       .faults = g_array_new(FALSE, FALSE, sizeof(FaultSpan))};
    for (NodeId id = 1; id <= host_count; id++) {
        tests->clients[id].junit = test_report_make();
    }
    return tests;
}

void
command_tests_free(CommandTests *tests)
{
    for (NodeId id = 1; id <= tests->host_count; id++) {
        clear_client(&tests->clients[id]);
    }
    g_array_unref(tests->faults);
    g_free(tests->first_tolerated);
    g_free(tests->clients);
    g_free(tests);
}
