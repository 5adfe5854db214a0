/* SPDX-License-Identifier: Apache-2.0 */
/* Refuses the waits that could never end. */
#include "sim/scenario/scenario_waits.h"

#include <string.h>

#include "sim/scenario/scenario_command.h"

#define OR_FAILED " or failed"

enum { UNSEEN, ON_PATH, DONE };

static const ScenarioLines *
after_of(const Scenario *scenario, const NodeGroup *group)
{
    unsigned index = (unsigned)(group - scenario->hosts);

    return index < scenario->group_count
               ? &scenario->groups[index].after
               : &scenario->clients[index - scenario->group_count].after;
}

bool
scenario_waits_for_all(const Scenario *scenario)
{
    bool found = false;

    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        found |= scenario->clients[i].after_ready ||
                 scenario->clients[i].command.exec != NULL;
    }
    return found;
}

bool
scenario_waits_settles(const Scenario *scenario, const ScenarioCommand *command)
{
    return ((scenario->fault_bursts && scenario->faults_wait) ||
            scenario_waits_for_all(scenario)) &&
           command->text != NULL && !command->job &&
           !scenario_command_gets_ready(command);
}

bool
scenario_waits_is_optional(const Scenario *scenario, NodeId id)
{
    const ScenarioGroup *group = scenario_node_group(scenario, id);

    return group != NULL && group->optional;
}

static ScenarioStage
stage_when_up(const Scenario *scenario, const ScenarioCommand *command)
{
    return command->job                                ? SCENARIO_STAGE_ENDED
           : scenario_command_gets_ready(command)      ? SCENARIO_STAGE_READY
           : scenario_waits_settles(scenario, command) ? SCENARIO_STAGE_SETTLED
                                                       : SCENARIO_STAGE_STARTED;
}

/* Stores the wait for the start of server group number @index. With @settling,
 * only groups that are optional or have to settle count. */
static bool
start_at(const Scenario *scenario, unsigned index, bool settling,
         ScenarioWait *wait)
{
    g_assert(scenario->hosts != NULL);
    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];
        const ScenarioCommand *command =
            scenario_command_of(scenario, group->first)
                ?: &(ScenarioCommand){0};
        ScenarioStage stage = stage_when_up(scenario, command);

        if ((!group->clients || command->exec != NULL) &&
            (!settling || stage == SCENARIO_STAGE_SETTLED ||
             scenario_waits_is_optional(scenario, group->first)) &&
            index-- == 0) {
            *wait = (ScenarioWait){group, stage, true};
            return true;
        }
    }
    return false;
}

/* While the scenario is read, a wrong line gives no group or no stage. */
bool
scenario_waits_at(const Scenario *scenario, const NodeGroup *waiter,
                  unsigned index, ScenarioWait *wait)
{
    static const char *const stages[] = {"started", "ready", "ended", "exited"};
    char **lines = waiter != NULL ? after_of(scenario, waiter)->lines : NULL;
    unsigned count = lines != NULL ? g_strv_length(lines) : 0;
    g_auto(GStrv) words = NULL;

    if (waiter == NULL) {
        return start_at(scenario, index, false, wait);
    }
    if (index >= count) {
        const ClientGroup *client =
            scenario_client_group(scenario, waiter->first);

        return client != NULL && client->command.exec == NULL &&
               scenario->clients_wait &&
               (client->after_ready || scenario->fault_bursts) &&
               start_at(scenario, index - count, !client->after_ready, wait);
    }
    words = g_strsplit(lines[index], "=", 2);
    *wait = (ScenarioWait){
        node_group_named(scenario->hosts, scenario->host_group_count, words[0]),
        SCENARIO_STAGE_STARTED, g_str_has_suffix(words[1], OR_FAILED)};
    if (wait->or_failed) {
        *g_strrstr(words[1], OR_FAILED) = '\0';
    }
    if (wait->group != NULL && strcmp(words[1], "up") == 0) {
        wait->stage = stage_when_up(
            scenario, scenario_command_of(scenario, wait->group->first)
                          ?: &(ScenarioCommand){0});
        return true;
    }
    while (wait->stage < SCENARIO_STAGE_COUNT &&
           strcmp(words[1], stages[wait->stage]) != 0) {
        wait->stage++;
    }
    return true;
}

const char *
scenario_waits_for_ready(const Scenario *scenario, NodeId id)
{
    ScenarioWait wait;

    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *waiter = &scenario->hosts[i];
        char **lines = after_of(scenario, waiter)->lines;

        for (unsigned k = 0; lines != NULL && lines[k] != NULL &&
                             scenario_waits_at(scenario, waiter, k, &wait);
             k++) {
            if (wait.stage == SCENARIO_STAGE_READY && wait.group->first == id) {
                return after_of(scenario, waiter)->places[k];
            }
        }
    }
    return NULL;
}

/* Returns what is wrong with @wait, or NULL. */
static const char *
problem_of(const Scenario *scenario, ScenarioWait wait)
{
    const ScenarioCommand *command;

    if (wait.group == NULL) {
        return "found no group of this name, expected the name of a group of "
               "nodes or clients";
    }
    command = scenario_command_of(scenario, wait.group->first);
    if (wait.stage == SCENARIO_STAGE_READY &&
        (command == NULL ||
         !(command->image_health || scenario_command_gets_ready(command)))) {
        return "found a group without log.ready or health, expected one of "
               "these keys there, or `started` here";
    }
    if ((wait.stage == SCENARIO_STAGE_ENDED ||
         wait.stage == SCENARIO_STAGE_EXITED) &&
        command == NULL) {
        return "found a group without a Linux program, expected `started`";
    }
    return wait.stage == SCENARIO_STAGE_COUNT
               ? "found an unknown word, expected started, ready, ended or "
                 "exited"
               : NULL;
}

/* Judges the waits of @waiter and of all that it waits for. @path has the names
 * of the groups that are ON_PATH. */
static bool
follow(ScenarioReader *reader, Scenario *scenario, const NodeGroup *waiter,
       uint8_t *marks, const char *path)
{
    ScenarioWait wait;

    marks[waiter - scenario->hosts] = ON_PATH;
    for (unsigned i = 0; scenario_waits_at(scenario, waiter, i, &wait); i++) {
        const char *problem = problem_of(scenario, wait);
        const char *place = after_of(scenario, waiter)->places[i];
        g_autofree char *longer = NULL;
        ptrdiff_t index;

        if (problem != NULL) {
            g_set_error(reader->error, YAML_TREE_ERROR, 0, "%s%s", place,
                        problem);
            return false;
        }
        index = wait.group - scenario->hosts;
        longer = g_strconcat(path, path[0] != '\0' ? " after " : "",
                             wait.group->name, NULL);
        if (marks[index] == ON_PATH) {
            g_set_error(reader->error, YAML_TREE_ERROR, 0,
                        "%sfound a circle (%s), expected a group that can "
                        "start first",
                        place, longer);
            return false;
        }
        if (wait.stage == SCENARIO_STAGE_ENDED && !wait.group->clients) {
            scenario->groups[index].command.job = true;
        }
        if (marks[index] == UNSEEN &&
            !follow(reader, scenario, wait.group, marks, longer)) {
            return false;
        }
    }
    marks[waiter - scenario->hosts] = DONE;
    return true;
}

static void
move_to_front(char **list, unsigned index)
{
    char *item = list[index];

    memmove(list + 1, list, index * sizeof(char *));
    list[0] = item;
}

static bool
read_end(ScenarioReader *reader, const YamlNode *root, Scenario *scenario)
{
    ScenarioLines *end = &scenario->end_when;
    bool can_end = false;

    for (unsigned i = 0; end->lines != NULL && end->lines[i] != NULL; i++) {
        if (strcmp(end->lines[i], "clients") == 0) {
            move_to_front(end->lines, i);
            move_to_front(end->places, i);
            scenario->ends_with_clients = true;
        }
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];

        can_end |= !group->background &&
                   (group->command.text != NULL || group->script.text != NULL);
    }
    return can_end || !scenario->ends_with_clients ||
           scenario_read_refuse(
               reader, scenario_read_find(root, "end_when"), false, "end_when",
               "found `clients`, expected a client with a command or a script "
               "that is not in the background");
}

/* Returns true if @waiter waits for a client to reach @stage or a later one. */
static bool
waits_for_client(const Scenario *scenario, const NodeGroup *waiter,
                 ScenarioStage stage)
{
    ScenarioWait wait;
    bool found = false;

    for (unsigned i = 0; scenario_waits_at(scenario, waiter, i, &wait); i++) {
        found |= wait.group->clients && wait.stage >= stage;
    }
    return found;
}

/* Quick tests would end before an idle node has settled, so clients wait for
 * that. Bursts end with the clients, unless something needs a fixed end. */
static void
complete_bursts(Scenario *scenario)
{
    bool needs_stop = scenario->client_group_count == 0 ||
                      scenario->expect.liveness_within > 0;
    bool circle = false;

    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        const NodeGroup *group = &scenario->hosts[i];

        circle |=
            (!group->clients ||
             scenario_client_group(scenario, group->first)->command.exec !=
                 NULL) &&
            waits_for_client(scenario, group, SCENARIO_STAGE_STARTED);
        needs_stop |= scenario_waits_calm(scenario, group) > 0 &&
                      !waits_for_client(scenario, group, SCENARIO_STAGE_ENDED);
    }
    scenario->clients_wait = !circle;
    if (scenario->fault_bursts && needs_stop &&
        scenario->fault_stop == SIM_NEVER) {
        scenario->fault_stop = scenario->fault_start + SCENARIO_BURSTS_STOP;
    }
}

/* The timed faults themselves are read later. */
static bool
waits_for_request(const YamlNode *root)
{
    const YamlNode *timed = scenario_read_find(root, "faults.timed");

    for (unsigned i = 0; timed != NULL && i < timed->count; i++) {
        const YamlNode *point =
            scenario_read_find(timed->items[i], "before")
                ?: scenario_read_find(timed->items[i], "after");

        if (point != NULL && g_str_has_prefix(point->text ?: "", "request ")) {
            return true;
        }
    }
    return false;
}

static bool
judge_after_faults(ScenarioReader *reader, const YamlNode *root,
                   const Scenario *scenario)
{
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        g_autofree char *path = g_strdup_printf("clients.%u.after_faults", i);
        const char *expected =
            scenario->fault_stop == SIM_NEVER && !scenario->fault_bursts
                ? "it only with faults.stop"
            : group->background ||
                    (group->command.text == NULL && group->script.text == NULL)
                ? "it only with a command or a script that is not in the "
                  "background"
                : NULL;

        if (group->after_faults > 0 && expected != NULL) {
            const YamlNode *item =
                scenario_read_find(root, "clients")->items[i];

            return scenario_read_fail(reader,
                                      scenario_read_find(item, "after_faults"),
                                      path, expected);
        }
    }
    return true;
}

SimTime
scenario_waits_calm(const Scenario *scenario, const NodeGroup *waiter)
{
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        if (scenario->clients[i].after_faults > 0 &&
            (waiter == NULL ||
             waiter == &scenario->hosts[scenario->group_count + i])) {
            return scenario->fault_stop == SIM_NEVER
                       ? SIM_NEVER
                       : scenario->fault_stop +
                             scenario->clients[i].after_faults;
        }
    }
    return 0;
}

ScenarioLines
scenario_waits_end_criteria(const Scenario *scenario)
{
    const ScenarioLines *end = &scenario->end_when;

    return scenario->ends_with_clients
               ? (ScenarioLines){end->lines + 1, end->places + 1}
               : *end;
}

static void
pass_on_need(Scenario *scenario, const NodeGroup *needed)
{
    ScenarioWait wait;

    for (unsigned i = 0; scenario_waits_at(scenario, needed, i, &wait); i++) {
        if (!wait.or_failed &&
            scenario_waits_is_optional(scenario, wait.group->first)) {
            scenario->groups[wait.group - scenario->hosts].optional = false;
            pass_on_need(scenario, wait.group);
        }
    }
}

bool
scenario_waits_read(ScenarioReader *reader, const YamlNode *root,
                    Scenario *scenario)
{
    g_autofree uint8_t *marks = g_new0(uint8_t, scenario->host_group_count);

    scenario->faults_wait = scenario->fault_start == SIM_NEVER;
    if (scenario->faults_wait) {
        scenario->fault_start = 0;
        if (scenario_command_at(scenario, 0) == NULL) {
            return scenario_read_fail(
                reader, scenario_read_find(root, "faults.start"),
                "faults.start", "it only with Linux programs, or a time");
        }
    }
    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        if (marks[i] == UNSEEN && !follow(reader, scenario, &scenario->hosts[i],
                                          marks, scenario->hosts[i].name)) {
            return false;
        }
    }
    for (unsigned i = 0; i < scenario->host_group_count; i++) {
        if (!scenario_waits_is_optional(scenario, scenario->hosts[i].first)) {
            pass_on_need(scenario, &scenario->hosts[i]);
        }
    }
    /* No request may come before the fault that waits for it. */
    for (unsigned i = 0; scenario->faults_wait && waits_for_request(root) &&
                         i < scenario->client_group_count;
         i++) {
        scenario->clients[i].after_ready |=
            scenario->clients[i].command.exec == NULL;
    }
    if (scenario->fault_bursts || scenario_waits_for_all(scenario)) {
        complete_bursts(scenario);
    }
    if (scenario->expect.back_within > 0 &&
        scenario_command_at(scenario, 0) == NULL) {
        return scenario_read_fail(
            reader, scenario_read_find(root, "expect.back_within"),
            "expect.back_within", "it only with Linux programs");
    }
    return judge_after_faults(reader, root, scenario) &&
           read_end(reader, root, scenario);
}
