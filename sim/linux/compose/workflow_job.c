/* SPDX-License-Identifier: Apache-2.0 */
/* The rules are in GitHub's manual "Workflow syntax for GitHub Actions". */
#include "sim/linux/compose/workflow_job.h"

#include <string.h>

#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/workflow_value.h"
#include "sim/scenario/scenario_secrets.h"

#define ROWS_MAX 4096u /* GitHub allows 256 after `exclude` */

/* Returns true if @row has the values of @part. If @loose, it may lack keys. */
static bool
fits(const YamlNode *row, const YamlNode *part, bool loose)
{
    bool same = row != NULL && g_strcmp0(row->text, part->text) == 0;

    COMPOSE_EACH (item, part->kind == YAML_KIND_MAP ? part : NULL) {
        same &= fits(compose_tree_named(row, item->key), item, loose);
    }
    return same || (loose && row == NULL);
}

/* Adds the combinations of @row with the keys of @matrix from number @at on. */
static void
combine(WorkflowScope *scope, const YamlNode *matrix, unsigned at,
        YamlNode *row)
{
    const YamlNode *values = at < matrix->count ? matrix->items[at] : NULL;

    if (values == NULL) {
        compose_tree_put(scope->compose, scope->rows, NULL,
                         row->count ? row : NULL);
    } else if (g_regex_match_simple("^(in|ex)clude$", values->key ?: "include",
                                    0, 0)) {
        combine(scope, matrix, at + 1, row);
    } else {
        for (unsigned i = 0;
             i < MAX(values->count, 1) && scope->rows->count < ROWS_MAX; i++) {
            compose_tree_put(scope->compose, row, values->key,
                             values->count > 0 ? values->items[i] : values);
            combine(scope, matrix, at + 1, row);
        }
    }
}

static void
read_matrix(WorkflowScope *scope, const YamlNode *matrix)
{
    Compose *compose = scope->compose;
    YamlNode *rows = scope->rows, *plain;

    combine(scope, matrix, 0, compose_tree_new(compose, matrix, YAML_KIND_MAP));
    COMPOSE_EACH (part, compose_tree_get(matrix, "exclude")) {
        COMPOSE_EACH (row, rows) {
            ((YamlNode *)row)->tag =
                fits(row, part, false) ? YAML_TAG_RESET : 0;
        }
    }
    plain = compose_tree_copy(compose, rows, NULL);
    COMPOSE_EACH (part, compose_tree_get(matrix, "include")) {
        bool used = false;

        for (unsigned i = 0; i < plain->count; i++) {
            if (!plain->items[i]->tag && fits(plain->items[i], part, true)) {
                rows->items[i] = (YamlNode *)compose_tree_merge(
                    compose, rows->items[i], part, false);
                used = true;
            }
        }
        compose_tree_put(compose, rows, NULL, used ? NULL : part);
    }
}

static void
define(WorkflowScope *scope, const char *prefix, const char *name,
       const YamlNode *value)
{
    name = compose_tree_printf(scope->compose, "%s%s", prefix, name ?: "");
    compose_tree_put(scope->compose, scope->contexts, name, value);
}

/* Applies a --matrix. It selects rows, or supplies a value that none has. */
static void
narrow(WorkflowScope *scope, const YamlNode *given)
{
    Compose *compose = scope->compose;
    const YamlNode *choices = workflow_value_choices(scope, given->key);

    if (g_regex_match_simple("^ *$|\\$\\{\\{",
                             compose_tree_join(compose, choices), 0, 0)) {
        define(scope, "matrix.", given->key, given);
        define(scope, "", given->key, given);
        return;
    }
    compose_tree_choose(
        compose, given, choices,
        compose_tree_printf(compose, "--matrix %s=", given->key), given->text);
    COMPOSE_EACH (row, scope->rows) {
        const YamlNode *value = compose_tree_get(row, given->key);

        if (strcmp(compose_tree_join(compose, value), given->text) != 0) {
            ((YamlNode *)row)->tag = YAML_TAG_RESET;
        }
    }
}

/* Returns the value at @path of @node. The summary names an unknown part. An
 * unknown key is left out, but an unknown @node itself is empty. */
static YamlNode *
value_at(WorkflowScope *scope, const YamlNode *node, const char *path)
{
    YamlNode *value;

    scope->unknown = NULL;
    value = workflow_value(scope, *path ? compose_tree_get(node, path) : node);
    if (scope->unknown != NULL) {
        compose_keys_note(scope->compose, scope->unknown);
    }
    return *path && value && scope->unknown && !g_strcmp0(value->text, "")
               ? NULL
               : value;
}

static void
add_variables(WorkflowScope *scope, const YamlNode *owner, YamlNode *into)
{
    const YamlNode *all = compose_tree_get(owner, "env");

    COMPOSE_EACH (item, all && all->text ? value_at(scope, all, "") : all) {
        const YamlNode *value = value_at(scope, item, "");

        if (item->key == NULL || (value != NULL && value->text == NULL)) {
            compose_tree_expect(scope->compose, item, "NAME: TEXT");
        } else {
            compose_tree_put(scope->compose, into, item->key, value);
            define(scope, "env.", item->key, value);
        }
    }
}

/* Adds an option of `docker create` to @service, as a key of Compose. */
static void
add_option(Compose *compose, YamlNode *service, char *name, const char *value)
{
    const YamlNode *keys = compose_tree_yaml(
        compose, service,
        "{health_cmd: test, health_interval: interval, health_timeout: timeout,"
        " health_retries: retries, health_start_period: start_period, "
        "health_start_interval: start_interval, no_healthcheck: disable, "
        "name: container_name, h: hostname, u: user, w: working_dir, workdir: "
        "working_dir, m: mem_limit, memory: mem_limit, hostname, user, cpus, "
        "entrypoint, init, privileged, read_only, restart, shm_size, "
        "e: [environment], env: [environment], p: [ports], publish: [ports], "
        "v: [volumes], volume: [volumes], tmpfs: [tmpfs], cap_add: [cap_add], "
        "cap_drop: [cap_drop], sysctl: [sysctls], add_host: [extra_hosts]}");
    const char *option = compose_tree_printf(compose, "the option %s", name);
    const YamlNode *key =
        yaml_tree_get(keys, g_strdelimit(name + strspn(name, "-"), "-", '_'));
    const char *part =
        key && key->count > 0 ? key->items[0]->text : "healthcheck";

    if (key == NULL) {
        compose_keys_note(compose, option);
        return;
    }
    if (key->count > 0 || strstr(name, "health") != NULL) {
        service = (YamlNode *)compose_tree_get(service, part)
                      ?: compose_tree_put(
                             compose, service, part,
                             compose_tree_yaml(compose, service,
                                               key->count ? "[]" : "{}"));
    }
    compose_tree_set(compose, service,
                     yaml_tree_is_null(key) ? key->key : key->text, value);
}

/* Returns NULL for an empty image, with which a workflow omits a service. */
static YamlNode *
read_service(WorkflowScope *scope, const YamlNode *node)
{
    static const char *const lists[][2] = {
        {"env", "e"}, {"ports", "p"}, {"volumes", "v"}};
    Compose *compose = scope->compose;
    YamlNode *service = compose_tree_new(compose, node, YAML_KIND_MAP);
    const YamlNode *image = value_at(scope, node, node->text ? "" : "image");
    const char *text = compose_tree_join(compose, image);
    g_auto(GStrv) words = NULL;

    if (scope->unknown &&
        g_regex_match_simple("(^|[:/])($|[-:/])", text, 0, 0)) {
        compose_tree_fail(compose, node,
                          "the image needs a value that only GitHub knows; add "
                          "--matrix %s=VALUE",
                          scope->unknown);
    }
    if (image != NULL && *text == '\0') {
        return NULL;
    }
    compose_tree_put(compose, service, "image", image);
    compose_tree_put(compose, service, "command",
                     value_at(scope, node, "command"));
    compose_tree_put(compose, service, "entrypoint",
                     value_at(scope, node, "entrypoint"));
    text = compose_tree_join(compose, value_at(scope, node, "options"));
    if (text[strspn(text, " \n")] &&
        !g_shell_parse_argv(text, NULL, &words, NULL)) {
        compose_tree_fail(compose, node, "options: found an unclosed quote");
    }
    for (char **word = words; word != NULL && *word != NULL; word++) {
        char *value = *word, *name = strsep(&value, "=");

        add_option(compose, service, name,
                   value
                       ?: word[1] && *word[1] != '-' ? *++word
                                                     : "true");
    }
    for (unsigned i = 0; i < G_N_ELEMENTS(lists); i++) {
        COMPOSE_EACH (item, value_at(scope, node, lists[i][0])) {
            add_option(compose, service, (char[]){*lists[i][1], '\0'},
                       compose_tree_printf(compose, "%s%s%s", item->key ?: "",
                                           item->key ? "=" : "",
                                           item->text ?: ""));
        }
    }
    return service;
}

/* GitHub publishes a lone port at a random number. Here it keeps its own, or
 * gets the next free one. Call this first without @lone, for the others. */
static void
publish(WorkflowScope *scope, const YamlNode *service, bool lone)
{
    Compose *compose = scope->compose;

    COMPOSE_EACH (port, compose_tree_get(service, "ports")) {
        g_auto(GStrv) parts = g_regex_split_simple(
            "(?:(\\d+):)?(\\d+)(/\\w+|)$", port->text, 0, 0);
        const char *outer;

        if (g_strv_length(parts) < 4 || lone != (*parts[1] <= '0')) {
            continue;
        }
        outer = parts[lone ? 2 : 1];
        while (lone && compose_tree_named(scope->contexts, outer)) {
            outer = compose_tree_printf(
                compose, "%u", (unsigned)g_ascii_strtoull(outer, NULL, 10) + 1);
        }
        if (lone) {
            ((YamlNode *)port)->text = compose_tree_printf(
                compose, "%s:%s%s", outer, parts[2], parts[3]);
        }
        define(scope, "", outer, port); /* the number is taken */
        define(scope,
               compose_tree_printf(compose, "job.services.%s.ports.",
                                   service->key),
               parts[2], compose_tree_scalar(compose, port, outer));
    }
}

/* Returns how much @step resembles the test command; 0: not at all. */
static int
likeness(Compose *compose, const YamlNode *step)
{
    const YamlNode *command = compose_tree_get(compose->settings, "command");
    g_auto(GStrv) own =
        g_strsplit_set(compose_tree_join(compose, command), " /", -1);
    g_auto(GStrv) words =
        g_regex_split_simple("(?m)(?:^|&&)[^&\n]*\\binstall\\b[^&\n]*|[\\s/]",
                             compose_tree_text(step, "run") ?: "", 0, 0);
    g_autofree char *text = g_strjoinv(" ", words);
    g_autofree char *plain =
        g_regex_escape_string(compose_tree_join(compose, command), -1);
    const char *exact = compose_tree_printf(
        compose, "(?m)(^|&&|;) *(\\w+=\\S* +)*%s *($|&&|[;|>])", plain);
    int points =
        4 * g_regex_match_simple("test|spec\\b|jest|mocha|unit\\b|\\b[nt]ox\\b",
                                 text, 0, 0);

    for (char **word = own; *word != NULL; word++) {
        points += 2 * (g_ascii_isalpha(**word) &&
                       g_strv_contains((const char *const *)words, *word));
    }
    points += 4 * (command != NULL &&
                   g_regex_match_simple(
                       exact, compose_tree_text(step, "run") ?: "", 0, 0));
    return points < 4 ? 0 : points + (compose_tree_get(step, "env") != NULL);
}

/* Returns the step whose variables the tests get, or NULL. Its key names it. */
static const YamlNode *
choose_step(WorkflowScope *scope, const YamlNode *job)
{
    Compose *compose = scope->compose;
    const char *given = compose_tree_text(compose->settings, "step");
    YamlNode *best = compose_tree_new(compose, job, YAML_KIND_MAP);
    YamlNode *seen = compose_tree_new(compose, job, YAML_KIND_LIST);
    int most = 0;

    COMPOSE_EACH (step, compose_tree_get(job, "steps")) {
        most = MAX(most, likeness(compose, step));
    }
    for (most += given != NULL; most > 0 && best->count == 0; most--) {
        COMPOSE_EACH (step, compose_tree_get(job, "steps")) {
            const char *values =
                compose_tree_join(compose, compose_tree_get(step, "env"));
            const char *name = compose_tree_text(step, "name")
                                   ?: compose_tree_text(step, "run");

            if (name &&
                (given || (likeness(compose, step) == most &&
                           !compose_tree_has(seen, values) &&
                           (!*values || workflow_value_allows(scope, step))))) {
                name = compose_tree_printf(compose, "%.*s",
                                           (int)strcspn(name, "\n"), name);
                while (compose_tree_named(best, name)) {
                    name = compose_tree_printf(compose, "%s+", name);
                }
                compose_tree_put(compose, best, name, step);
                compose_tree_set(compose, seen, NULL, values);
            }
        }
    }
    return compose_tree_choose(compose, job, best, "--step ", given);
}

static const YamlNode *
choose_job(Compose *compose, const YamlNode *jobs)
{
    YamlNode *some = compose_tree_new(compose, jobs, YAML_KIND_MAP);

    COMPOSE_EACH (job, jobs) {
        const YamlNode *services = compose_tree_get(job, "services");

        if (job->key && services && services->kind == YAML_KIND_MAP) {
            compose_tree_put(compose, some, job->key, job);
        }
    }
    if (some->count == 0) {
        compose_tree_fail(compose, jobs,
                          "found no job with a map of `services`, expected "
                          "one, or a Compose file");
    }
    return compose_tree_choose(compose, jobs, some, "--job ",
                               compose_tree_text(compose->settings, "job"));
}

/* Adds those of GitHub's variables that are the same in each run of a job. */
static void
add_defaults(WorkflowScope *scope, YamlNode *into)
{
    compose_tree_set(scope->compose, into, "CI", "true");
    COMPOSE_EACH (item, scope->contexts) {
        g_autofree char *name = g_ascii_strup(item->key, -1);

        if (g_regex_match_simple("^(GITHUB|RUNNER)\\.(?!TOKEN)\\w+$", name, 0,
                                 0)) {
            compose_tree_put(scope->compose, into, g_strdelimit(name, ".", '_'),
                             item);
        }
    }
}

/* A stored scenario must tell which values are secret. */
static void
add_secrets(Compose *compose, YamlNode *service)
{
    COMPOSE_EACH (item, compose_tree_get(compose->settings, "matrix")) {
        if (g_regex_match_simple("(?i)^(secrets\\.\\w+|github\\.token)$",
                                 item->key, 0, 0)) {
            add_option(
                compose, service, (char[]){"e"},
                compose_tree_printf(compose, SCENARIO_SECRETS_PREFIX "%s=%s",
                                    strchr(item->key, '.') + 1, item->text));
        }
    }
}

YamlNode *
workflow_job_read(Compose *compose, const YamlNode *workflow)
{
    const YamlNode *job =
        choose_job(compose, compose_tree_get(workflow, "jobs"));
    const YamlNode *container = compose_tree_get(job, "container"), *step;
    YamlNode *root = compose_tree_yaml(
        compose, workflow, "{services: {}, volumes: {}, x-job: {env: {}}}");
    YamlNode *services = root->items[0], *variables = root->items[2]->items[0];
    const char *file = strstr(workflow->source, ".github/") ?: workflow->source;
    WorkflowScope scope = {
        compose,
        compose_tree_yaml(compose, root,
                          "{runner.os: Linux, runner.temp: /tmp, "
                          "runner.arch: X64, github.actions: 'true'}"),
        compose_tree_new(compose, root, YAML_KIND_LIST), NULL};
    g_autofree char *top = g_canonicalize_filename(
        compose_tree_path(compose, workflow->source, "../../.."), NULL);

    if (job == NULL) {
        return root;
    }
    compose_tree_set(compose, scope.contexts, "github.workspace", top);
    compose_tree_set(compose, scope.contexts, "github.job", job->key);
    compose_tree_set(compose, scope.contexts, "github.workflow",
                     compose_tree_text(workflow, "name") ?: file);
    COMPOSE_EACH (event, compose_tree_get(workflow, "on")) {
        COMPOSE_EACH (input, compose_tree_get(event, "inputs")) {
            define(&scope, "inputs.", input->key,
                   compose_tree_get(input, "default"));
        }
    }
    read_matrix(&scope, compose_tree_get(job, "strategy.matrix") ?: services);
    COMPOSE_EACH (given, compose_tree_get(compose->settings, "matrix")) {
        narrow(&scope, given);
    }
    add_defaults(&scope, variables);
    add_variables(&scope, workflow, variables);
    add_variables(&scope, job, variables);
    COMPOSE_EACH (node, compose_tree_get(job, "services")) {
        compose_tree_put(compose, services, node->key,
                         read_service(&scope, node));
    }
    COMPOSE_EACH (service, services) {
        publish(&scope, service, false);
        add_secrets(compose, (YamlNode *)service);
    }
    COMPOSE_EACH (service, services) {
        publish(&scope, service, true);
        COMPOSE_EACH (volume, compose_tree_get(service, "volumes")) {
            g_autofree char *name =
                g_strndup(volume->text, strcspn(volume->text, ":"));

            compose_tree_put(compose, root->items[1], name,
                             compose_tree_yaml(compose, volume, "{}"));
        }
    }
    step = choose_step(&scope, job);
    add_variables(&scope, container, variables);
    add_variables(&scope, step, variables);
    compose_keys_note(compose,
                      compose_tree_get(step, "env") == NULL
                          ? "the job's steps"
                          : compose_tree_printf(
                                compose,
                                "the job's steps except the variables of `%s`",
                                step->key));
    if (container &&
        (!container->text ||
         *compose_tree_join(compose, value_at(&scope, container, "")))) {
        compose_tree_put(compose, root->items[2], "container", container);
    }
    compose_tree_set(compose, root, "name", job->key);
    return root;
}
