/* SPDX-License-Identifier: Apache-2.0 */
/* Stubs for --disable-linux: all that the core still calls directly in the
 * additions. This file may only shrink; a new call needs an interface. */
#include <stdio.h>
#include <unistd.h>

#include "sim/companion/companion.h"
#include "sim/findings/findings.h"
#include "sim/findings/page/findings_page.h"
#include "sim/image/image.h"
#include "sim/image/image_cache.h"
#include "sim/image/image_client.h"
#include "sim/protocols/commands/command_checks.h"
#include "sim/run/commands/host_files.h"
#include "sim/run/node_files.h"
#include "sim/run/run.h"
#include "sim/run/run_snapshots.h"

#define NEEDS                                                                  \
    "needs a build with Linux programs; configure without --disable-linux"

G_GNUC_NORETURN static void
refuse(void)
{
    fputs("seedbed: this command " NEEDS "\n", stderr);
    _exit(RUN_BAD_ARGUMENTS);
}

static void
refuse_commands(const Scenario *scenario)
{
    if (scenario->expect.commands) {
        fprintf(stderr, "seedbed: %s: a command or an image " NEEDS "\n",
                scenario->path);
        _exit(RUN_BAD_ARGUMENTS);
    }
}

/* These give the result for a scenario without Linux programs. */
#pragma GCC diagnostic ignored "-Wunused-parameter"
/* clang-format off */
const GArray *command_checks_aliases(const Checks *checks) { return NULL; }
bool findings_are_in(const char *folder) { return false; }
char *findings_page_of_run(const char *folder) { return NULL; }
bool host_files_check(const Scenario *scenario, const char *folder,
                      GError **error) { return true; }
uint64_t host_files_hash(const Scenario *scenario) { return 0; }
char **host_files_load(const char *folder, bool *matters)
{ *matters = false; return g_new0(char *, 1); }
char *host_files_original(const char *path) { return NULL; }
uint64_t host_files_prepare(const Scenario *scenario)
{ refuse_commands(scenario); return 0; }
void host_files_rename(Scenario *inside, const Scenario *scenario,
                       const char *folder, GPtrArray *lists) {}
bool host_files_store(const Scenario *scenario, const char *folder,
                      GError **error) { return true; }
void host_files_watch(const Scenario *scenario) { refuse_commands(scenario); }
void image_cache_borrow(const char *folder) {}
void image_client_quiet(void) {}
void image_expect(const char *reference) {}
const Image *image_get(const char *reference, GError **error) { return NULL; }
bool node_files_are_kept(const Scenario *scenario) { return false; }
bool run_snapshots_check(GError **error) { return true; }
void run_snapshots_free(RunSnapshots *snapshots) {}
RunSnapshots *run_snapshots_new(const Scenario *scenario,
                                const RunOptions *options, unsigned jobs,
                                unsigned variants) { return NULL; }
bool run_snapshots_try(const RunBody *work, int *status) { return false; }

/* Such a scenario does not reach these. */
#define REFUSE(name)                                                           \
    void without_##name(void) __asm__(#name);                                  \
    void without_##name(void) { refuse(); }
REFUSE(cmd_accept)
REFUSE(cmd_test)
REFUSE(cmd_translate)
REFUSE(command_refusals_hint)
REFUSE(command_refusals_label)
REFUSE(commands_companion_copy)
REFUSE(compose_keys_at)
REFUSE(core_file_list_symbols)
REFUSE(core_file_write)
REFUSE(exchange_log_host)
REFUSE(findings_free)
REFUSE(findings_json)
REFUSE(findings_junit)
REFUSE(findings_page_write)
REFUSE(findings_page_write_to)
REFUSE(findings_print)
REFUSE(findings_read)
REFUSE(image_cache_layers)
REFUSE(image_name)
REFUSE(reader_is_among)
REFUSE(replay_visit_run)
REFUSE(retest_checkout)
REFUSE(retest_finding)
REFUSE(retest_finding_runs)
REFUSE(retest_finding_shares)
REFUSE(tries_record_text)
REFUSE(try_runs_free)
REFUSE(world_visit_ask)
/* clang-format on */
