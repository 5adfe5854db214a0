/* SPDX-License-Identifier: Apache-2.0 */
/* Wrappers such as npm and make print the command that they run. */
#include "sim/linux/util/suite_progress.h"

#include <glib.h>
#include <sys/mman.h>

#define LINES_READ 50u

static const struct {
    const char *pattern, *option;
} runners[] = {
    {NULL, "pytest -n 0, jest --runInBand, go test -p 1 -parallel 1"},
    {"\\bpytest\\b", "pytest -n 0"},
    {"(manage\\.py|django)\\W+test\\b|test database for alias",
     "manage.py test --parallel 1"},
    {"\\bvitest\\b|^ RUN +v\\d", "vitest --no-file-parallelism"},
    {"\\bjest\\b", "jest --runInBand"},
    {"\\bmocha\\b", "mocha --no-parallel"},
    {"\\b(node|tsx)\\b.*--test\\b", "node --test --test-concurrency=1"},
    {"\\bgo\\W+test\\b|^=== RUN ", "go test -p 1 -parallel 1"},
    {"\\brails\\W+test\\b", "PARALLEL_WORKERS=1 rails test"},
    {"\\bcargo\\W+test\\b", "cargo test -- --test-threads=1"},
    {"\\bmvnw?\\b",
     "mvn -DforkCount=1 -Djunit.jupiter.execution.parallel.enabled=false"},
    {"\\bgradlew?\\b", "gradle --max-workers=1"}};

static SuiteProgress unshared;
SuiteProgress *suite_progress = &unshared;

void
suite_progress_share(void)
{
    void *shared = mmap(NULL, sizeof unshared, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS, -1, 0);

    suite_progress = shared != MAP_FAILED ? shared : &unshared;
}

void
suite_progress_line(const char *line)
{
    if (suite_progress == &unshared || suite_progress->lines++ > LINES_READ) {
        return;
    }
    for (unsigned i = 1; i < G_N_ELEMENTS(runners); i++) {
        if (suite_progress->runner == 0 &&
            g_regex_match_simple(runners[i].pattern, line, G_REGEX_RAW, 0)) {
            suite_progress->runner = i;
        }
    }
}

const char *
suite_progress_serial_option(void)
{
    return runners[suite_progress->runner].option;
}
