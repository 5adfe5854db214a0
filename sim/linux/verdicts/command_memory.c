/* SPDX-License-Identifier: Apache-2.0 */
/* A service may survive a kill, so that alone counts like an exception. */
#include "sim/linux/verdicts/command_memory.h"

#include "sim/linux/verdicts/commands_companion.h"

void
command_memory_probe(CommandChecks *self, NodeId id, const Effect *probe)
{
    CommandHost *host = &self->hosts[id];
    CrashCause *kill = &host->memory_kill;
    g_autofree char *name = commands_companion_clean(record_payload(probe));

    g_assert(probe->probe.id == MAILBOX_PROBE_MEMORY);
    host->over_limit = probe->probe.values[0] == 0;
    if (!host->over_limit) {
        g_snprintf(kill->what, sizeof kill->what,
                   "%s was killed at the memory limit", name);
        g_strlcpy(kill->plain, kill->what, sizeof kill->plain);
        host->memory_kill_at = checks_now(self->checks) ?: 1;
        command_crashes_tolerate(self->crashes, id, kill);
    }
}

void
command_memory_explain(const CommandChecks *self, NodeId id, GString *message,
                       CrashCause *report)
{
    const CommandHost *host = &self->hosts[id];

    if (host->memory_kill_at != 0 &&
        checks_now(self->checks) < host->memory_kill_at + SIM_S) {
        *report = host->memory_kill;
        g_string_append_printf(message, "; %s", report->what);
    }
}

void
command_memory_finish(CommandChecks *self)
{
    for (NodeId id = 1; id <= self->host_count; id++) {
        if (self->hosts[id].over_limit) {
            g_autofree char *name = command_state_name(self, id);
            g_autofree char *why = g_strconcat(
                name,
                " exceeded its memory limit with shared pages or copies after "
                "a fork, for which a kill would not repeat; raise the limit",
                NULL);

            checks_doubt(self->checks, why);
        }
    }
}
