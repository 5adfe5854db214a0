/* SPDX-License-Identifier: Apache-2.0 */
/* A lack of progress makes the verdict unknown, never violated. */
#include "sim/linux/verdicts/command_progress.h"

#include "sim/checks/after_faults.h"
#include "sim/linux/verdicts/command_checks.h"
#include "sim/linux/verdicts/command_last_words.h"
#include "sim/linux/verdicts/command_waits.h"
#include "sim/scenario/scenario_command.h"

static void
doubt_unfinished(CommandChecks *self, NodeId id)
{
    const CommandHost *host = &self->hosts[id];
    g_autofree char *name = command_state_name(self, id);
    g_autofree char *why = g_strdup_printf(
        "the command of %s has not finished: it %s; %s, or declare it as "
        "background work",
        name, !host->begun ? "has not begun" : host->state ?: "still runs",
        !host->begun          ? "let it start before the end"
        : host->state != NULL ? "let it go on"
                              : after_faults_advice(self->faults_in_force));

    if (host->begun && host->state == NULL) {
        after_faults_judge(self->checks, id, host->began,
                           host->line_count > 0
                               ? command_last_words_latest(host)
                               : "it has printed nothing");
    }
    checks_doubt(self->checks, why);
    command_last_words_note(self, id);
}

/* A pattern may fit only one node, or only the first start. */
static void
note_unready(CommandChecks *self, NodeId id)
{
    const CommandHost *host = &self->hosts[id];
    const ScenarioCommand *command =
        scenario_command_of(checks_scenario(self->checks), id);
    SimTime calm_at = MAX(host->starts.began, self->fault_at);

    if (self->ready > 0 && !waits_goes_without(self->waits, id) &&
        command != NULL && scenario_command_gets_ready(command) &&
        !command->job && host->state == NULL &&
        host->starts.ready_at == SIM_NEVER && calm_at != SIM_NEVER &&
        checks_now(self->checks) > calm_at + 2 * self->ready_at + SIM_S) {
        g_autofree char *name = command_state_name(self, id);

        checks_lack(self->checks, EVIDENCE_ONCE, "nodes.log.ready",
                    "%s has not become ready since its last start; compare "
                    "log.ready or `health` with what it does",
                    name);
    }
}

void
command_progress_judge_starts(CommandChecks *self)
{
    for (NodeId id = 1; id <= self->host_count; id++) {
        CommandHost *host = &self->hosts[id];
        g_autofree char *name = NULL, *why = NULL;
        SimTime since;

        note_unready(self, id);
        command_starts_stop(&host->starts, checks_now(self->checks));
        since = command_starts_fail(&host->starts, self->fault_at);
        if (host->failed || since == SIM_NEVER ||
            waits_is_failing(self->waits, id)) {
            continue;
        }
        name = command_state_name(self, id);
        why = g_strdup_printf("%s has failed at every start since %.3f s: %s",
                              name, (double)since / 1e9, host->error);
        if (checks_whole(self->checks)) {
            checks_doubt(self->checks, why);
        }
        if (!waits_goes_without(self->waits, id)) {
            command_state_note_unstarted(self, id,
                                         g_strdelimit(why, "\n", ' '));
        }
        g_string_prepend(self->last_words, host->error_words);
        return;
    }
}

static void
lack_line(CommandChecks *self, const ScenarioGroup *group, const char *pattern)
{
    g_autofree char *key = g_strconcat(group->path, "log.", pattern, NULL);

    checks_lack(self->checks, EVIDENCE_MOST, key,
                "no line matches %s; compare the pattern with what the nodes "
                "printed",
                key);
}

/* A pattern that never matches is probably wrong, or the servers never came
 * up. */
static void
judge_patterns(CommandChecks *self, const ScenarioGroup *group)
{
    bool ready = !scenario_command_gets_ready(&group->command);
    bool led = group->command.log[SCENARIO_LOG_LEADER] == NULL;
    bool read = group->command.log[SCENARIO_LOG_VIOLATION] == NULL;

    for (NodeId id = group->first; id < group->first + group->count; id++) {
        read |= self->hosts[id].has_printed;
        ready |=
            self->hosts[id].was_ready || waits_goes_without(self->waits, id);
        /* A scenario's only group may be a job, too. */
        if (self->hosts[id].quit && !group->command.job && !group->outside &&
            !group->command.like_docker &&
            checks_scenario(self->checks)->group_count > 1) {
            g_autofree char *name = command_state_name(self, id);
            g_autofree char *key = g_strconcat(group->path, "command", NULL);

            checks_lack(self->checks, EVIDENCE_MOST, key,
                        "%s ends with status 0 right after its start; let its "
                        "command run in the foreground, or set `job`",
                        name);
        }
    }
    for (NodeId id = 1; id <= checks_node_count(self->checks); id++) {
        led |= self->hosts[id].has_led;
    }
    if (!ready && scenario_command_health(&group->command).command != NULL) {
        g_autoptr(GString) why = g_string_new("no node became ready");

        command_waits_doubt(self, why, group->first, SCENARIO_STAGE_READY);
    } else if (!ready) {
        g_autofree char *why = g_strdup_printf(
            "no node became ready: no line matches %slog.ready; compare the "
            "pattern with what the nodes printed",
            group->path);

        checks_doubt(self->checks, why);
        command_last_words_note(self, group->first);
    }
    if (!read) {
        g_autofree char *key = g_strconcat(group->path, "log.violation", NULL);

        checks_lack(self->checks, EVIDENCE_ONCE, key,
                    "%s judged nothing, because the nodes printed no line; let "
                    "them log to their output, and not to a file",
                    key);
    }
    if (!led && !group->outside) {
        lack_line(self, group, "leader");
    }
    if (group->command.log[SCENARIO_LOG_APPLIED] != NULL &&
        (checks_cluster(self->checks)->stated &
         STATEMENT_BIT(STATEMENT_APPLIED)) == 0) {
        lack_line(self, group, "applied");
    }
}

void
command_progress_judge_end(CommandChecks *self)
{
    const Scenario *scenario = checks_scenario(self->checks);
    const ClientGroup *group;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        judge_patterns(self, &scenario->groups[i]);
    }
    for (NodeId id = scenario->node_count + 1;
         (group = scenario_client_group(scenario, id)) != NULL; id++) {
        if (group->command.text != NULL && !group->background &&
            !self->hosts[id].finished) {
            doubt_unfinished(self, id);
        }
    }
}

NodeId
command_progress_suspect(const Checks *checks, const char *check, NodeId node,
                         bool *hangs)
{
    const CommandChecks *self = checks_family(checks, &command_checks_family);
    NodeId id = check != NULL ? node : self->first_failed;

    id = id <= self->host_count ? id : 0;
    *hangs =
        id != 0 && (g_strcmp0(check, "after-faults") == 0 ||
                    g_strcmp0(check, "service-back") == 0 ||
                    (id == self->first_failed && self->hosts[id].begun &&
                     !self->hosts[id].finished && !self->hosts[id].failed));
    /* A node that fails at every start has no violation. */
    for (NodeId other = 1; id == 0 && other <= self->host_count; other++) {
        id = self->hosts[other].starts.failures > 0 &&
                     !waits_is_failing(self->waits, other)
                 ? other
                 : 0;
    }
    return id;
}
