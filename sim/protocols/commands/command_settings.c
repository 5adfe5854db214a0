/* SPDX-License-Identifier: Apache-2.0 */
/* Nothing of the simulator's own environment gets into the settings, so they
 * are the same for every user and in every folder. */
#include "sim/protocols/commands/command_settings.h"

#include <inttypes.h>
#include <string.h>

#include "sim/engine/clock.h"
#include "sim/protocols/commands/command_users.h"
#include "sim/protocols/commands/maelstrom_message.h"
#include "sim/scenario/scenario_command.h"

#define HOME_FOLDER COMMAND_USERS_HOME

#define ADD(settings, ...)                                                     \
    g_ptr_array_add(settings, g_strdup_printf(__VA_ARGS__))

static char *
host_name(const Scenario *scenario, NodeId id)
{
    return g_strdup_printf("%c%u", id <= scenario->node_count ? 'n' : 'c', id);
}

static char *
host_address(NodeId id)
{
    return g_strdup_printf("10.0.%u.%u", id >> 8, id & 255);
}

/* Returns the variables that the scenario defines for host @id. */
static char **
variables_of(const Scenario *scenario, NodeId id, const char *config)
{
    char **own = scenario_command_of(scenario, id)->variables.lines;
    g_autofree char *name = host_name(scenario, id);
    g_autofree char *address = host_address(id);
    g_autoptr(GString) lines = g_string_new(NULL);
    char **variables = g_new0(char *, 1);
    g_auto(GStrv) list = NULL;

    g_string_printf(lines, "NODE=%u\nNODE_NAME=%s\nNODE_IP=%s\nNODE_COUNT=%u\n",
                    id, name, address, scenario->cluster_count);
    if (id > scenario->node_count) {
        g_string_append_printf(lines, "CLIENT=%u\n", id - scenario->node_count);
    }
    for (; own != NULL && *own != NULL; own++) {
        g_string_append_printf(lines, "%s\n", *own);
    }
    list = g_strsplit(g_string_append(lines, config)->str, "\n", -1);
    for (char **line = list; *line != NULL; line++) {
        char *equals = strchr(*line, '=');

        if (equals != NULL) {
            *equals = '\0';
            variables = g_environ_setenv(variables, *line, equals + 1, TRUE);
        }
    }
    return variables;
}

static gboolean
expand_one(const GMatchInfo *match, GString *out, gpointer variables)
{
    g_autofree char *whole = g_match_info_fetch(match, 0);
    g_autofree char *name = g_match_info_fetch(match, 1);

    g_string_append(out, g_environ_getenv(variables, name) ?: whole);
    return FALSE;
}

static void
add_files(GPtrArray *settings, const ScenarioCommand *command, char **variables)
{
    g_autoptr(GRegex) names =
        g_regex_new("\\$(?|(\\w+)|\\{(\\w+)\\})", G_REGEX_RAW, 0, NULL);

    for (char **at = command->share; at != NULL && *at != NULL; at++) {
        ADD(settings, "share=%s%s", **at == '/' ? "" : HOME_FOLDER "/", *at);
    }
    for (char **at = command->copy; at != NULL && *at != NULL; at++) {
        ADD(settings, "copy=%s", *at);
    }
    for (char **at = command->texts; at != NULL && *at != NULL; at++) {
        const char *text = strchr(*at, '\n');
        g_autofree char *content = g_regex_replace_eval(
            names, text, -1, 0, 0, expand_one, variables, NULL);

        ADD(settings, "text=%.*s%s", (int)(text - *at), *at, content);
    }
}

/* Takes @variables, and returns them with the name of a chosen user. */
static char **
add_user(GPtrArray *settings, const ScenarioCommand *command, char **variables)
{
    g_autofree char *name = command_users_add(settings, command->user);

    if (command->user != NULL && name != NULL) {
        variables = g_environ_setenv(variables, "USER", name, FALSE);
        variables = g_environ_setenv(variables, "LOGNAME", name, FALSE);
    }
    return variables;
}

char **
command_settings_new(const Scenario *scenario, NodeId id, const char *text,
                     const char *config)
{
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    const ScenarioGroup *nodes = scenario_node_group(scenario, id);
    g_auto(GStrv) variables = variables_of(scenario, id, config);
    g_autofree char *own_name = host_name(scenario, id);
    g_autoptr(GString) kernels = g_string_new(NULL); /* a digit for each host */
    GPtrArray *settings = g_ptr_array_new();

    ADD(settings, "command=%s", text);
    ADD(settings, "name=%s", own_name);
    ADD(settings, "wall_ahead=%" PRIu64,
        scenario_command_date(scenario) - CLOCK_EPOCH);
    ADD(settings, "home=" HOME_FOLDER);
    ADD(settings, "disk=%s", command->disk_model ?: "ext4");
    ADD(settings, "disk_size=%" PRIu64,
        nodes != NULL ? nodes->disk_size : SCENARIO_COMMAND_CLIENT_DISK);
    if (nodes == NULL) {
        ADD(settings, "client=1");
    } else if (nodes->memory_budget > 0) {
        ADD(settings, "memory=%" PRIu64, nodes->memory_budget);
    }
    ADD(settings, "cpus=%u", MAX(command->cpus, 1));
    if (command->maelstrom != NULL) {
        g_autofree char *init = maelstrom_message_init(scenario, id);

        ADD(settings, "maelstrom=%s", init);
    }
    if (command->restart != 0 && command->restart != SIM_NEVER) {
        ADD(settings, "restart=%" PRIu64, command->restart);
    }
    for (NodeId host = 1; host <= command_settings_host_count(scenario);
         host++) {
        g_autofree char *name = host_name(scenario, host);
        g_autofree char *address = host_address(host);

        ADD(settings, "host=%s %s", address, name);
        g_string_append_c(
            kernels, scenario_command_of(scenario, host) != NULL ? '1' : '0');
    }
    ADD(settings, "kernels=%s", kernels->str);
    add_files(settings, command, variables);
    variables = add_user(settings, command, variables);
    variables = g_environ_setenv(variables, "HOME", HOME_FOLDER, FALSE);
    variables = g_environ_setenv(
        variables, "PATH",
        "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", FALSE);
    for (char **variable = variables; *variable != NULL; variable++) {
        ADD(settings, "variable=%s", *variable);
    }
    g_ptr_array_add(settings, NULL);
    return (char **)g_ptr_array_free(settings, FALSE);
}

unsigned
command_settings_host_count(const Scenario *scenario)
{
    const NodeGroup *last = &scenario->hosts[scenario->host_group_count - 1];

    return last->first + last->count - 1;
}
