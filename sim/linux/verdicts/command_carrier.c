/* SPDX-License-Identifier: Apache-2.0 */
/* Patterns and histories only add probes to the kernel's effects, so they
 * change no digest. The lines of a Maelstrom node become datagrams. */
#include "sim/linux/verdicts/command_carrier.h"

#include <string.h>
#include <unistd.h>

#include "sim/engine/record.h"
#include "sim/linearizability/linear_models.h"
#include "sim/linux/carrier/cluster_linux.h"
#include "sim/linux/image/image.h"
#include "sim/linux/verdicts/command_history.h"
#include "sim/linux/verdicts/command_image.h"
#include "sim/linux/verdicts/command_log.h"
#include "sim/linux/verdicts/command_settings.h"
#include "sim/linux/verdicts/command_users.h"
#include "sim/linux/verdicts/commands_companion.h"
#include "sim/linux/verdicts/kernel_settings.h"
#include "sim/linux/verdicts/maelstrom_message.h"
#include "sim/linux/verdicts/sdk_line.h"
#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_networks.h"
#include "sim/scenario/scenario_secrets.h"
#include "sim/scenario/scenario_waits.h"

typedef struct CommandCarrier {
    Carrier base;
    CarrierConfig config;
    const Scenario *scenario;
    const ScenarioCommand *command;
    bool traces_calls;
    Carrier *kernel;  /* NULL if it could not be made again */
    char **settings;  /* of `kernel` */
    GString *restart; /* the settings of a start without a boot, or empty */
    CommandLog *log;
    CommandHistory *history; /* NULL for a node */
    bool stopping;           /* this incarnation got INPUT_STOP */
    bool killed;             /* this incarnation got MAILBOX_ORDER_KILL */
    bool finished;           /* a client or a job has ended for good */
    bool idle;               /* this incarnation has no command */
    unsigned replacements;   /* Carrier.replacements at the last start */
    uint64_t received;       /* messages of Maelstrom */
    GString *line;           /* of the last one */
} CommandCarrier;

/* An upgrade changes the command, and the fault config changes the variables to
 * @config. If that is NULL, there is no command. The caller frees the
 * result. */
static char **
current_settings(const CommandCarrier *host, const char *config)
{
    const char *version =
        host->base.program != NULL
            ? scenario_command_find(host->command->versions, host->base.program)
            : NULL;
    GPtrArray *all = command_settings_new(
        host->scenario, host->base.node,
        config ? version ?: host->command->text : "", config ?: "",
        scenario_command_find(host->command->images, host->base.program ?: ""),
        host->base.hosts ? (uint8_t)host->base.hosts[host->base.node - 1] : 0);

    if (host->base.replacements > 0) {
        kernel_settings_replacements(all, host->base.replacements);
    }
    if (host->base.replacements > host->replacements) {
        kernel_settings_replaced(all);
    }
    for (unsigned i = 0; i < all->len; i++) {
        all->pdata[i] = scenario_secrets_fill(all->pdata[i]);
    }
    g_ptr_array_add(all, NULL);
    return (char **)g_ptr_array_free(all, FALSE);
}

/* Makes a new carrier of the kernel if the settings have changed. */
static bool
prepare_kernel(CommandCarrier *host, const char *config, GError **error)
{
    g_auto(GStrv) settings = current_settings(host, config);

    if (host->kernel != NULL &&
        g_strv_equal((const char *const *)settings,
                     (const char *const *)host->settings)) {
        return true;
    }
    if (host->kernel != NULL) {
        host->kernel->ops->free(host->kernel);
    }
    g_strfreev(host->settings);
    host->settings = g_steal_pointer(&settings);
    host->kernel = cluster_linux_new(
        &host->config, host->base.node,
        command_settings_host_count(host->scenario),
        (const char *const *)host->settings, host->traces_calls, error);
    return host->kernel != NULL;
}

static void
prepare_restart(CommandCarrier *host, const char *config)
{
    g_auto(GStrv) settings = current_settings(host, config);

    for (char **at = settings; *at != NULL; at++) {
        g_string_append_c(g_string_append(host->restart, *at), '\0');
    }
}

/* Returns the input that stands for @start in a kernel that still runs. */
static Input
restart_input(CommandCarrier *host, const Input *start)
{
    g_autoptr(GPtrArray) more = g_ptr_array_new_with_free_func(g_free);
    Input input = *start;

    if (host->base.disk_damaged) {
        kernel_settings_damaged(more);
        for (unsigned i = 0; i < start->start.file_count; i++) {
            if (start->start.files[i].size == 0) {
                kernel_settings_empty(more, "%s", start->start.files[i].name);
            }
        }
    }
    for (unsigned i = 0; i < more->len; i++) {
        g_string_append_c(g_string_append(host->restart, more->pdata[i]), '\0');
    }
    input.kind = INPUT_CONFIG;
    input.config.bytes = slice_of(host->restart->str, host->restart->len + 1);
    return input;
}

static bool
start(Carrier *carrier, const NodeSetup *setup, GError **error)
{
    CommandCarrier *host = (CommandCarrier *)carrier;

    host->stopping = host->killed = false;
    host->finished &= !carrier->reruns;
    host->idle = setup->config == NULL;
    g_string_truncate(host->restart, 0);
    if (host->history != NULL) {
        command_history_end(host->history,
                            NULL); /* the engine has ended them */
    }
    if (host->finished && !host->idle) {
        return true;
    }
    if (carrier->has_kernel) {
        prepare_restart(host, setup->config);
        return true;
    }
    carrier->has_kernel = prepare_kernel(host, setup->config, error) &&
                          host->kernel->ops->start(host->kernel, setup, error);
    host->replacements = carrier->replacements;
    return carrier->has_kernel;
}

/* A line that is no operation or message becomes PROBE_PRINTED. */
static void
on_output(CommandCarrier *host, Effects *fx, unsigned index)
{
    Effect *probe = &fx->items[index];
    Slice line = record_payload(probe);
    bool is_whole = mailbox_fields(probe)->output.is_open == 0;
    uint64_t of_server = mailbox_fields(probe)->output.of_server;
    uint64_t stream = mailbox_fields(probe)->output.stream;

    if (host->history != NULL &&
        mailbox_fields(probe)->output.stream == MAILBOX_OUTPUT_HISTORY) {
        command_history_line(host->history, line, fx);
        return;
    }
    if (host->command->maelstrom != NULL &&
        mailbox_fields(probe)->output.stream == MAILBOX_OUTPUT_STDOUT) {
        maelstrom_message_send(host->scenario, fx, index);
        return;
    }
    probe->probe.id = PROBE_PRINTED;
    probe->probe.count = of_server != 0 ? probe->probe.count : 1;
    memset(probe->probe.values, 0, sizeof(probe->probe.values));
    mailbox_fields(probe)->output.of_server = of_server;
    mailbox_fields(probe)->output.printed_stream = stream;
    mailbox_fields(probe)->output.printed_open = !is_whole;
    if (line.size == 0) {
        probe->part_count = 1;
        probe->parts = effects_alloc(fx, sizeof(Slice));
        probe->parts[0] = slice_text("\n");
    }
    command_log_line(host->log, line, is_whole, fx);
}

/* A client that was told to stop has not finished, and begins again. */
static void
on_end(CommandCarrier *host, Effects *fx)
{
    command_log_end(host->log, fx);
    if (host->history != NULL) {
        host->finished = !host->stopping;
    }
    /* After INPUT_STOP, other processes may still end their operations. */
    if (host->history != NULL && !host->stopping) {
        command_history_end(host->history, fx);
    }
}

/* Killed processes leave half lines, which are no messages, operations or
 * roles. The checks have judged them as open lines. */
static void
drop_output(Effects *fx)
{
    unsigned kept = 0;

    for (unsigned i = 0; i < fx->count; i++) {
        const Effect *effect = &fx->items[i];

        if (effect->kind != EFFECT_PROBE ||
            (effect->probe.id != MAILBOX_PROBE_OUTPUT &&
             effect->probe.id != MAILBOX_PROBE_SDK &&
             effect->probe.id != MAILBOX_PROBE_JUNIT &&
             effect->probe.id != MAILBOX_PROBE_OPEN_LINE)) {
            fx->items[kept++] = *effect;
        }
    }
    fx->count = kept;
}

static void
translate(CommandCarrier *host, Effects *fx)
{
    const unsigned count = fx->count;

    for (unsigned i = 0; i < count; i++) {
        Effect *effect = &fx->items[i];

        if (effect->kind != EFFECT_PROBE) {
            continue;
        }
        if (effect->probe.id == MAILBOX_PROBE_OUTPUT) {
            on_output(host, fx, i);
        } else if (effect->probe.id == MAILBOX_PROBE_SDK &&
                   !command_log_ignores(host->log, record_payload(effect))) {
            sdk_line_state(record_payload(effect), fx);
        } else if (effect->probe.id == MAILBOX_PROBE_OPEN_LINE) {
            Slice text = record_payload(effect);

            effect->probe.count = 2;
            mailbox_fields(effect)->open_line.failure =
                text.size > 0 ? command_log_failure(host->log, text) : 0;
        } else if (effect->probe.id == MAILBOX_PROBE_EXIT &&
                   mailbox_fields(effect)->exit.is_command != 0) {
            host->finished |=
                (host->command->job || host->command->like_docker) &&
                mailbox_is_success(effect) &&
                mailbox_fields(effect)->exit.end == MAILBOX_END_STAYS;
            on_end(host, fx);
        } else if (effect->probe.id == MAILBOX_PROBE_HEALTH &&
                   mailbox_fields(effect)->health.status == 0) {
            command_log_ready(host->log, fx);
        } else if (effect->probe.id == MAILBOX_PROBE_DEFEAT) {
            host->base.has_kernel = false;
        }
    }
}

static unsigned
step(Carrier *carrier, const Input *input, G_GNUC_UNUSED unsigned count,
     Effects *fx, unsigned *done, CarrierDeath *death)
{
    CommandCarrier *host = (CommandCarrier *)carrier;
    Input given = *input;

    host->stopping |= input->kind == INPUT_STOP;
    host->killed |= mailbox_order(input).kind == MAILBOX_ORDER_KILL;
    if (!carrier->has_kernel && host->stopping) {
        effects_halt(fx, "stopped");
    }
    if (!carrier->has_kernel || input->kind == INPUT_CONFIG ||
        input->kind == INPUT_MEMORY ||
        (input->kind == INPUT_START && host->finished && !host->idle)) {
        return 1;
    }
    if (maelstrom_wire_brings(input)) {
        maelstrom_message_line(host->line, input->message.bytes,
                               ++host->received * host->scenario->node_count +
                                   carrier->node);
        given.message.bytes = slice_of(host->line->str, host->line->len);
    } else if (input->kind == INPUT_START && host->restart->len > 0) {
        given = restart_input(host, input);
    }
    carrier_pass_on(carrier, host->kernel);
    if (host->kernel->ops->step(host->kernel, &given, 1, fx, done, death) ==
        0) {
        return 0;
    }
    if (input->kind == INPUT_START) {
        carrier->disk_damaged = false;
        command_log_start(host->log, fx);
    }
    if (host->killed) {
        drop_output(fx);
    }
    translate(host, fx);
    return 1;
}

static void
kill_host(Carrier *carrier)
{
    Carrier *kernel = ((CommandCarrier *)carrier)->kernel;

    carrier->has_kernel = false;
    if (kernel != NULL) {
        kernel->ops->kill(kernel);
    }
}

static void
free_host(Carrier *carrier)
{
    CommandCarrier *host = (CommandCarrier *)carrier;

    if (host->kernel != NULL) {
        host->kernel->ops->free(host->kernel);
    }
    g_strfreev(host->settings);
    g_string_free(host->line, TRUE);
    g_string_free(host->restart, TRUE);
    command_log_free(host->log);
    g_clear_pointer(&host->history, command_history_free);
    g_free(host);
}

/* Returns where the scenario sets @key for host @id, for a message. */
static char *
place_of(const Scenario *scenario, NodeId id, const char *key)
{
    const ScenarioGroup *nodes = scenario_node_group(scenario, id);

    if (nodes == NULL) {
        return g_strdup_printf(
            "%s: clients.%td.%s", scenario->path,
            scenario_client_group(scenario, id) - scenario->clients, key);
    }
    return scenario_group_place(scenario, nodes, key, true)
               ?: g_strdup(scenario->path);
}

static bool
check_user(const Scenario *scenario, NodeId id, const char *user,
           GError **error)
{
    g_autoptr(GPtrArray) unused = g_ptr_array_new_with_free_func(g_free);
    g_autofree char *name = user != NULL ? command_users_add(unused, user, NULL)
                                         : g_strdup("node"),
                    *place = NULL;

    if (name == NULL) {
        place = place_of(scenario, id, "user");
        g_set_error(error, CARRIER_ERROR, 0,
                    "%s: found \"%s\", expected root, node, a number, or the "
                    "user of an installed package",
                    place, user);
    }
    return name != NULL;
}

static bool
check_image(const Scenario *scenario, NodeId id, GError **error)
{
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    const char *key, *wait = scenario_waits_for_ready(scenario, id);
    g_autofree char *problem = command_image_check(scenario, command, &key);
    g_autofree char *place = NULL;

    for (char **at = command->images; !problem && at && *at != NULL; at++) {
        ScenarioCommand other =
            command_image_replace(command, strchr(*at, '\n') + 1);

        problem = command_image_check(scenario, &other, &key);
        key = "images";
    }
    if (problem != NULL) {
        g_autoptr(GError) cause = NULL;

        place = place_of(scenario, id, key);
        g_set_error(
            error, CARRIER_ERROR, 0, "%s: %s%s", place, problem,
            command->like_docker && id <= scenario->node_count &&
                    scenario->group_count > 1 &&
                    image_get(command->image, &cause) == NULL &&
                    !g_error_matches(cause, IMAGE_ERROR, IMAGE_ERROR_CLOSED) &&
                    strchr(command->image, ' ') == NULL
                ? "; --without leaves out a service that no test needs"
                : "");
    } else if (wait != NULL && !scenario_command_gets_ready(command)) {
        g_set_error(
            error, CARRIER_ERROR, 0,
            "%sfound no health check to wait for, expected a HEALTHCHECK in "
            "the image, or health (in Compose, healthcheck)",
            wait);
        return false;
    }
    return problem == NULL;
}

/* Checks that the files of the @key of host @id can be read. */
static bool
check_files(const Scenario *scenario, NodeId id, const char *key, char **files,
            GError **error)
{
    for (; files != NULL && *files != NULL; files++) {
        const char *path = strchr(*files, '\n') + 1;
        g_autofree char *place = NULL;

        if ((g_file_test(path, G_FILE_TEST_IS_REGULAR) ||
             g_file_test(path, G_FILE_TEST_IS_DIR)) &&
            access(path, R_OK) == 0) {
            continue;
        }
        place = place_of(scenario, id, key);
        g_set_error(error, CARRIER_ERROR, 0,
                    "%s: cannot read %s, expected a file or a folder", place,
                    path);
        return false;
    }
    return true;
}

static bool
check_scenario(const Scenario *scenario, NodeId id, GError **error)
{
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    const char *model = scenario->expect.model;

    for (char **at = command->networks; at != NULL && *at != NULL; at++) {
        if (g_str_has_prefix(*at, SCENARIO_NETWORKS_SERVICE) &&
            !node_group_named(scenario->hosts, scenario->host_group_count,
                              strchr(*at, ':') + 1)) {
            g_autofree char *key = place_of(scenario, id, "networks");

            g_set_error(
                error, CARRIER_ERROR, 0,
                "%s: found %s, expected the name of a group after the colon",
                key, *at);
            return false;
        }
    }
    if (cluster_linux_obstacle() != NULL) {
        g_set_error(error, CARRIER_ERROR, 0, "%s: cannot run commands: %s",
                    scenario->path, cluster_linux_obstacle());
        return false;
    }
    if (model != NULL && (strchr(model, '/') != NULL ||
                          linear_models_find(model, NULL) == NULL)) {
        g_autofree char *place =
            scenario_place(scenario, "expect.model", false);

        g_set_error(error, CARRIER_ERROR, 0,
                    "%s: found \"%s\", expected one of `seedbed list models`",
                    place ?: scenario->path, model);
        return false;
    }
    if (command->maelstrom != NULL &&
        (id > scenario->cluster_count || scenario->client_group_count == 0)) {
        g_autofree char *place = scenario_group_place(
            scenario, scenario_node_group(scenario, id), "maelstrom", true);

        g_set_error(error, CARRIER_ERROR, 0, "%s: %s", place ?: scenario->path,
                    id > scenario->cluster_count
                        ? "found it outside the cluster, expected it inside"
                        : "found no clients, expected one with the script "
                          "require(\"maelstrom\").test(config)");
        return false;
    }
    return (command->image != NULL
                ? check_image(scenario, id, error)
                : check_user(scenario, id, command->user, error)) &&
           check_files(scenario, id, "share", command->share, error) &&
           check_files(scenario, id, "copy", command->copy, error);
}

Carrier *
command_carrier_new(const CarrierConfig *config, const Scenario *scenario,
                    NodeId id, bool traces_calls, GError **error)
{
    static const CarrierOps ops = {.name = "command",
                                   .start = start,
                                   .step = step,
                                   .kill = kill_host,
                                   .free = free_host};
    const ScenarioCommand *command = scenario_command_of(scenario, id);
    CommandCarrier *host;

    g_assert(command != NULL);
    if (!check_scenario(scenario, id, error)) {
        return NULL;
    }
    host = g_new(CommandCarrier, 1);
    *host = (CommandCarrier){.base = {.ops = &ops, .node = id},
                             .config = *config,
                             .scenario = scenario,
                             .command = command,
                             .traces_calls = traces_calls,
                             .line = g_string_new(NULL),
                             .restart = g_string_new(NULL),
                             .log = command_log_new(command, id),
                             .history = id > scenario->node_count
                                            ? command_history_new(scenario, id)
                                            : NULL};
    if (!prepare_kernel(host, "", error)) {
        free_host(&host->base);
        return NULL;
    }
    return &host->base;
}
