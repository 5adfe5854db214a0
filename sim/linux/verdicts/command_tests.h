/* SPDX-License-Identifier: Apache-2.0 */
/* Judges the tests that clients run. Their failures violate the run only when
 * the command ends, so that all of them are known. A client with the key
 * log.violation is not read. */
#ifndef SEEDBED_COMMAND_TESTS_H
#define SEEDBED_COMMAND_TESTS_H

#include "sim/checks/checks.h"
#include "sim/linux/verdicts/command_outcome.h"
#include "sim/linux/verdicts/test_report.h"

typedef struct CommandTests CommandTests;

/* Call it after checks_set_scenario(). */
CommandTests *command_tests_new(Checks *checks, unsigned host_count);
void command_tests_free(CommandTests *tests);
void command_tests_fact(CommandTests *tests, const Fact *fact);
/* Takes the requests and the output of a step of host @id. */
void command_tests_step(CommandTests *tests, NodeId id, const Record *record);
/* Returns true if a panic of host @id belongs to a test. @probe is of the
 * latest step, or NULL for text behind the last line. */
bool command_tests_own_panic(const CommandTests *tests, NodeId id,
                             const Effect *probe);
/* Judges what host @id has reported since the last call. @status is the exit
 * status of its command, or -1 if that has not ended by itself; then tests may
 * be missing. Returns true if failed tests explain the status. */
bool command_tests_judge(CommandTests *tests, NodeId id, int status);
void command_tests_count(const CommandTests *tests, CommandOutcome *outcome);
/* Returns the first client whose end ends the run. Returns 0 if one of them
 * has not ended, or has the key after_faults. */
NodeId command_tests_client(const CommandTests *tests);
/* Returns true if at least half of the tests after @since were tolerated, and
 * two of them came after the end of a later fault. With @surely, one must
 * instead get a 5xx after the time to recover, which no fixture would. The
 * fault must have hit @store, unless that is 0. */
bool command_tests_keep_failing(const CommandTests *tests, SimTime since,
                                NodeId store, bool surely);
/* Returns true if a tolerated test may have run between @from and @to. */
bool command_tests_tolerated(const CommandTests *tests, SimTime from,
                             SimTime to);
/* Returns the last named test with @outcome, or NULL. Borrowed. */
const TestCase *command_tests_last(const CommandTests *tests,
                                   TestOutcome outcome);
/* Returns when the last fault began, or 0. */
SimTime command_tests_last_fault(const CommandTests *tests);
bool command_tests_have_passed(const CommandTests *tests);
/* Returns true if the run waits for clients that gave only an exit status. */
bool command_tests_only_status(const CommandTests *tests);
void command_tests_summarise(const CommandTests *tests, GString *out);
/* Writes tests.jsonl, if there were tests. On an error, returns false and sets
 * @error. */
bool command_tests_save(const CommandTests *tests, const char *folder,
                        GError **error);

#endif
