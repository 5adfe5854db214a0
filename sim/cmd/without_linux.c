/* SPDX-License-Identifier: Apache-2.0 */
/* Stubs for --disable-linux: all that the core still calls directly in the
 * additions. This file may only shrink; a new call needs an interface. */
#include <stdio.h>
#include <unistd.h>

#include "sim/companion/companion.h"
#include "sim/engine/tcp.h"
#include "sim/engine/world.h"
#include "sim/engine/world_private.h"
#include "sim/engine/world_visit.h"
#include "sim/engine/world_volumes.h"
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
bool tcp_idle_drop(Cell *cell, unsigned line, SimTime time) { return false; }
void tcp_idle_end_silence(Cell *cell, unsigned line) {}
void world_hosts_begin(World *world) {}
void world_hosts_move(const World *world, Cell *cell) {}
void world_requests_hold_stream(World *world, unsigned line) {}
void world_requests_read(World *world)
{ world->error = world->error ?: g_strdup("reading requests " NEEDS); }
bool world_setup_holds(const World *world) { return false; }
WorldSetup *world_setup_new(const Scenario *scenario) { return NULL; }
void world_visit_skip(World *world, const Record *record) {}
WorldVolumes *world_volumes_new(const CellWorld *shared, Queue *queue)
{ return NULL; }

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
REFUSE(exchange_log_failed)
REFUSE(exchange_log_free)
REFUSE(exchange_log_host)
REFUSE(exchange_log_observe)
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
REFUSE(tcp_cut_end_silence)
REFUSE(tcp_flow_delivered)
REFUSE(tcp_flow_network_changed)
REFUSE(tcp_flow_new)
REFUSE(tcp_flow_push)
REFUSE(tcp_flow_reset)
REFUSE(tcp_flow_segment)
REFUSE(tcp_idle_note)
REFUSE(tcp_socket_effect)
REFUSE(tcp_socket_input)
REFUSE(tcp_timer_ring)
REFUSE(tcp_timer_set)
REFUSE(template_rounds_new)
REFUSE(tries_record_text)
REFUSE(try_runs_free)
REFUSE(world_hosts_observe)
REFUSE(world_hosts_replace_next)
REFUSE(world_requests_all)
REFUSE(world_requests_apply)
REFUSE(world_requests_linger)
REFUSE(world_requests_twin)
REFUSE(world_setup_observe)
REFUSE(world_visit_ask)
REFUSE(world_volumes_free)
REFUSE(world_volumes_observe)
/* clang-format on */
