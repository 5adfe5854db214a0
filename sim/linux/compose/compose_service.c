/* SPDX-License-Identifier: Apache-2.0 */
/* Each function takes some keys of the service, and writes those of the group.
 * Values that a scenario writes in the same way are left to its reader. */
#include "sim/linux/compose/compose_service.h"

#include <string.h>

#include "sim/linux/compose/compose_container.h"
#include "sim/linux/compose/compose_keys.h"
#include "sim/linux/compose/compose_mounts.h"
#include "sim/linux/compose/compose_networks.h"
#include "sim/linux/compose/compose_variables.h"
#include "sim/linux/image/image.h"
#include "sim/scenario/scenario_value.h"
#include "sim/scenario/selector.h"
#include "sim/util/shell_word.h"

/* Sets @key of the group to @value, unless that is NULL. */
static void
put(ComposeService *service, const char *key, const YamlNode *value)
{
    if (value != NULL) {
        compose_tree_put(service->compose, service->group, key, value);
    }
}

static void
put_text(ComposeService *service, const char *key, const YamlNode *place,
         const char *text)
{
    put(service, key, compose_tree_scalar(service->compose, place, text));
}

/* Returns NULL also for an empty text, which a variable without a value
 * leaves. */
static const YamlNode *
get(const ComposeService *service, const char *path)
{
    const YamlNode *node = compose_tree_get(service->node, path);

    return node != NULL && g_strcmp0(node->text, "") != 0 ? node : NULL;
}

YamlNode *
compose_service_part(ComposeService *service, const char *key, YamlKind kind)
{
    return (YamlNode *)compose_tree_get(service->group, key)
               ?: compose_tree_put(
                      service->compose, service->group, key,
                      compose_tree_new(service->compose, service->node, kind));
}

/* Returns the name of the group for the service @name. */
static const char *
group_name(Compose *compose, const char *name)
{
    char *lower = compose_tree_keep(compose, g_ascii_strdown(name, -1));

    g_strcanon(lower, "abcdefghijklmnopqrstuvwxyz0123456789-_", '-');
    if (selector_name_wanted(lower) == NULL) {
        return lower;
    }
    /* The hash keeps long names with the same beginning apart. */
    return strlen(lower) <= 22
               ? compose_tree_printf(compose, "s-%s", lower)
               : compose_tree_printf(compose, "s-%.17s-%04x", lower,
                                     g_str_hash(name) & 0xffff);
}

/* Returns the sum of the numbers in @node, each times the factor of its unit.
 * @units has a unit for each of @factors. */
static uint64_t
quantity(Compose *compose, const YamlNode *node, const char *const *units,
         const double *factors, const char *expected)
{
    g_autofree char *text = g_ascii_strdown(node->text, -1);
    const char *at = text;
    double sum = 0;

    while (g_ascii_isdigit(*at) || *at == '.') {
        g_autofree char *digits = g_strndup(at, strspn(at, "0123456789."));
        const char *unit = at + strlen(digits) + (at[strlen(digits)] == ' ');
        size_t length = strcspn(unit, "0123456789.");
        unsigned i = 0;

        while (units[i] != NULL && (strlen(units[i]) != length ||
                                    strncmp(units[i], unit, length) != 0)) {
            i++;
        }
        if (units[i] == NULL) {
            break;
        }
        sum += g_ascii_strtod(digits, NULL) * factors[i];
        at = unit + length;
    }
    if (at == text || *at != '\0' || sum > 1e18) {
        compose_tree_expect(compose, node, expected);
        return 0;
    }
    return (uint64_t)(sum + 0.5);
}

static uint64_t
number_of(Compose *compose, const YamlNode *node, double factor)
{
    return quantity(compose, node, (const char *const[]){"", NULL}, &factor,
                    "a number");
}

/* Returns 0 if @node is NULL. */
static SimTime
duration_of(Compose *compose, const YamlNode *node)
{
    static const char *const units[] = {"ns", "us", "ms", "s", "m", "h", NULL};
    static const double factors[] = {1, 1e3, 1e6, 1e9, 60e9, 3600e9};

    return node == NULL || strcmp(node->text, "0") == 0
               ? 0
               : quantity(compose, node, units, factors,
                          "a duration such as 500ms or 1m30s");
}

/* Returns NULL for 0, which stands for the default in a Compose file. */
static const YamlNode *
value_of(Compose *compose, const YamlNode *place, ScenarioType type,
         uint64_t value)
{
    g_autofree char *text = scenario_value_text(type, (int64_t)value);

    return value > 0 ? compose_tree_yaml(compose, place, "%s", text) : NULL;
}

unsigned
compose_service_count(Compose *compose, const YamlNode *node)
{
    const YamlNode *count = compose_tree_get(node, "deploy.replicas")
                                ?: compose_tree_get(node, "scale");
    uint64_t number = count != NULL ? number_of(compose, count, 1) : 1;

    return (unsigned)MIN(number, G_MAXUINT);
}

/* Returns the command that builds the image, in the scenario's folder. */
static const char *
build_command(const ComposeService *service)
{
    GString *text = g_string_new("docker compose");

    if (service->project->renamed) {
        shell_word(g_string_append(text, " -p"), service->project->name);
    }
    COMPOSE_EACH (file, service->project->files) {
        shell_word(g_string_append(text, " -f"), file->text);
    }
    shell_word(g_string_append(text, " build"), service->node->key);
    return compose_tree_keep(service->compose, g_string_free(text, FALSE));
}

const YamlNode *
compose_service_image(const ComposeService *service, const YamlNode *node)
{
    const ComposeService other = {.node = node};
    const YamlNode *image = get(&other, "image"), *build = get(&other, "build");
    Compose *compose = service->compose;
    const char *project = service->project->name;
    /* The names of Compose 2, docker-compose 1 and podman-compose. */
    const char *const names[] = {
        compose_tree_printf(compose, "%s-%s", project, node->key),
        compose_tree_printf(compose, "%s_%s", project, node->key),
        compose_tree_printf(compose, "localhost/%s_%s", project, node->key),
        NULL};

    return image != NULL || build == NULL
               ? image
               : compose_tree_scalar(compose, build, image_newest(names));
}

static void
add_program(ComposeService *service)
{
    const YamlNode *image = compose_service_image(service, service->node);
    const YamlNode *build = get(service, "build");

    if (image == NULL && get(service, "x-seedbed.lend") == NULL) {
        compose_tree_fail(service->compose, service->node,
                          "services.%s: found no image and no build, expected "
                          "one of them",
                          service->node->key);
    }
    put(service, "image", image);
    if (build != NULL) {
        put_text(service, "build", build, build_command(service));
    }
    put(service, "entrypoint", get(service, "entrypoint"));
    put(service, "command", get(service, "command"));
    put(service, "workdir", get(service, "working_dir"));
    put(service, "user", get(service, "user"));
    if (compose_tree_flag(service->node, "init", false)) {
        put(service, "init",
            compose_tree_yaml(service->compose, service->node, "true"));
    }
}

static void
add_variables(ComposeService *service)
{
    Compose *compose = service->compose;
    YamlNode *all = compose_tree_new(compose, service->node, YAML_KIND_MAP);

    COMPOSE_EACH (file, get(service, "env_file")) {
        compose_variables_read(compose, service->project->variables, file, all);
    }
    COMPOSE_EACH (item, get(service, "environment")) {
        compose_tree_put(compose, all, item->key, compose_tree_get(item, ""));
    }
    put(service, "variables", all->count > 0 ? all : NULL);
}

static void
check_name(ComposeService *service)
{
    const YamlNode *node = service->node;

    COMPOSE_EACH (other, service->services) {
        if (other != node &&
            strcmp(group_name(service->compose, other->key),
                   compose_tree_text(service->group, "name")) == 0) {
            compose_tree_fail(service->compose, other,
                              "services.%s and services.%s: found names that "
                              "differ only in case or punctuation; rename one",
                              node->key, other->key);
        }
    }
}

/* Returns health.command for the service @node, or NULL for the image's. */
static const YamlNode *
test_of(Compose *compose, const YamlNode *node)
{
    const YamlNode *test = compose_tree_get(node, "healthcheck.test");
    const char *kind = test && test->count > 0 ? test->items[0]->text : NULL;
    YamlNode *words = compose_tree_new(compose, test ?: node, YAML_KIND_LIST);

    if (g_strcmp0(kind, "NONE") == 0 ||
        compose_tree_flag(node, "healthcheck.disable", false)) {
        return compose_tree_scalar(compose, node, "NONE");
    }
    if (kind == NULL) {
        return NULL;
    }
    for (unsigned i = 1; i < test->count; i++) {
        compose_tree_put(compose, words, NULL, test->items[i]);
    }
    if (test->count > 1 && strcmp(kind, "CMD-SHELL") == 0) {
        return test->items[1];
    }
    if (test->count == 1 || strcmp(kind, "CMD") != 0) {
        compose_tree_expect(compose, test->items[0],
                            "CMD or CMD-SHELL and a command, or NONE");
    }
    return words;
}

static void
add_health(ComposeService *service)
{
    static const char *const keys[] = {"interval", "timeout", "start_period",
                                       "start_interval"};
    Compose *compose = service->compose;
    const YamlNode *retries = get(service, "healthcheck.retries");
    YamlNode *health;

    if (get(service, "healthcheck") == NULL) {
        return;
    }
    health = compose_service_part(service, "health", YAML_KIND_MAP);
    compose_tree_put(compose, health, "command",
                     test_of(compose, service->node));
    for (size_t i = 0; i < G_N_ELEMENTS(keys); i++) {
        const YamlNode *value =
            compose_tree_get(get(service, "healthcheck"), keys[i]);

        compose_tree_put(compose, health, keys[i],
                         value_of(compose, value, SCENARIO_TYPE_DURATION,
                                  duration_of(compose, value)));
    }
    compose_tree_put(compose, health, "retries",
                     value_of(compose, retries, SCENARIO_TYPE_COUNT,
                              retries ? number_of(compose, retries, 1) : 0));
}

SimTime
compose_service_wait(const ComposeService *service)
{
    bool starts = get(service, "healthcheck.start_period") != NULL;
    const YamlNode *interval =
        get(service,
            starts ? "healthcheck.start_interval" : "healthcheck.interval");
    SimTime images = service->awaits_image ? 30 * SIM_S : 0;

    return get(service, "healthcheck") == NULL ||
                   compose_tree_flag(service->node, "healthcheck.disable",
                                     false)
               ? images
               : images + (duration_of(service->compose, interval)
                               ?: (starts ? 5 : 30) * SIM_S);
}

/* @entry is an item of depends_on or links. */
static void
add_wait(ComposeService *service, const char *name, const YamlNode *entry)
{
    Compose *compose = service->compose;
    const YamlNode *other = compose_tree_named(service->services, name);
    const char *condition =
        compose_tree_text(entry, "condition") ?: "service_started";
    const char *state =
        strcmp(condition, "service_started") == 0                  ? "started"
        : strcmp(condition, "x-up") == 0                           ? "up"
        : strcmp(condition, "service_healthy") == 0                ? "ready"
        : strcmp(condition, "service_completed_successfully") == 0 ? "ended"
                                                                   : NULL;

    service->awaits_image |= g_strcmp0(state, "ready") == 0 && other != NULL &&
                             compose_tree_get(other, "healthcheck") == NULL;
    if (state == NULL) {
        compose_tree_expect(compose, compose_tree_get(entry, "condition"),
                            "service_started, service_healthy or "
                            "service_completed_successfully");
    } else if (other == NULL && compose_tree_flag(entry, "required", true)) {
        compose_tree_fail(compose, entry,
                          "services.%s depends on \"%.60s\", which does not "
                          "exist or is not in an active profile",
                          service->node->key, name);
    } else if (strcmp(state, "ready") == 0 &&
               g_strcmp0(name, service->tests_name) == 0 &&
               compose_tree_get(other, "x-seedbed.exec") == NULL) {
        compose_tree_fail(compose, entry,
                          "service_healthy cannot be honoured: services.%s "
                          "runs the tests, and so gets no health check",
                          name);
    } else if (other != NULL && compose_service_count(compose, other) > 0) {
        compose_tree_put(
            compose, compose_service_part(service, "after", YAML_KIND_MAP),
            group_name(compose, name),
            compose_tree_yaml(compose, entry, "%s%s", state,
                              compose_tree_flag(entry, "required", true)
                                  ? ""
                                  : " or failed"));
    }
}

static void
add_waits(ComposeService *service)
{
    const char *owner = compose_networks_owner(service->node);

    if (owner != NULL) {
        add_wait(service, owner, get(service, "network_mode"));
        compose_tree_set(
            service->compose,
            compose_service_part(service, "networks", YAML_KIND_LIST), NULL,
            compose_tree_printf(service->compose, "service:%s",
                                group_name(service->compose, owner)));
    }
    COMPOSE_EACH (link,
                  compose_tree_merge(service->compose, get(service, "links"),
                                     get(service, "volumes_from"), true)) {
        g_autofree char *name = g_strndup(link->text, strcspn(link->text, ":"));

        add_wait(service, name, link);
    }
    COMPOSE_EACH (entry, get(service, "depends_on")) {
        add_wait(service, entry->key, entry);
    }
}

static void
add_stop(ComposeService *service)
{
    const YamlNode *grace = get(service, "stop_grace_period");

    put(service, "stop_signal", get(service, "stop_signal"));
    if (grace != NULL) {
        put(service, "stop_grace",
            value_of(service->compose, grace, SCENARIO_TYPE_DURATION,
                     duration_of(service->compose, grace) ?: 1));
    }
}

/* Returns the number of CPUs in a list such as 0-3,6; 0 if @node is NULL. */
static uint64_t
count_cpus(Compose *compose, const YamlNode *node)
{
    g_auto(GStrv) ranges = g_strsplit(node != NULL ? node->text : "", ",", -1);
    uint64_t count = 0;

    for (char **range = ranges; *range != NULL; range++) {
        char *end;
        uint64_t low = g_ascii_strtoull(*range, &end, 10);
        uint64_t high = *end == '-' ? g_ascii_strtoull(end + 1, &end, 10) : low;

        if (end == *range || *end != '\0' || high < low) {
            compose_tree_expect(compose, node, "CPUs such as 0-3,6");
        }
        count += high - low + 1;
    }
    return count;
}

static void
add_cpus(ComposeService *service)
{
    Compose *compose = service->compose;
    const YamlNode *cpus =
        get(service, "deploy.resources.limits.cpus") ?: get(service, "cpus");
    const YamlNode *quota = get(service, "cpu_quota"),
                   *period = get(service, "cpu_period");
    uint64_t listed = count_cpus(compose, get(service, "cpuset")), whole = 0;

    if (cpus != NULL) {
        whole = (number_of(compose, cpus, 1000) + 999) / 1000;
    } else if (quota != NULL && quota->text[0] != '-') {
        static const char *const units[] = {"", "us", "ms", "s", NULL};
        static const double factors[] = {1, 1, 1e3, 1e6};
        uint64_t each =
            (period ? quantity(compose, period, units, factors, "microseconds")
                    : 0)
                ?: 100000;

        whole = (quantity(compose, quota, units, factors, "microseconds") +
                 each - 1) /
                each;
    }
    whole = MIN(whole ?: listed, listed ?: whole);
    put(service, "cpus",
        value_of(compose, service->node, SCENARIO_TYPE_COUNT, MIN(whole, 64)));
}

static void
add_restart(ComposeService *service)
{
    Compose *compose = service->compose;
    const YamlNode *policy = get(service, "deploy.restart_policy");
    const YamlNode *word = policy != NULL
                               ? compose_tree_get(policy, "condition")
                               : get(service, "restart");
    const char *text = word != NULL ? word->text : policy ? "any" : "no";
    const YamlNode *limit = compose_tree_get(policy, "max_attempts");
    SimTime delay = duration_of(compose, compose_tree_get(policy, "delay"));

    if (g_regex_match_simple("^(no|none|false)$", text, 0, 0)) {
        return;
    }
    if (g_regex_match_simple("^on-failure(:\\d+)?$", text, 0, 0)) {
        put_text(service, "restart_on", word, "failure");
        if (strchr(text, ':') != NULL) {
            limit = compose_tree_scalar(compose, word, strchr(text, ':') + 1);
        }
    } else if (!g_regex_match_simple("^(always|unless-stopped|any)$", text, 0,
                                     0)) {
        compose_tree_expect(compose, word,
                            "no, always, on-failure or unless-stopped");
    }
    put(service, "restart",
        value_of(compose, word ?: policy, SCENARIO_TYPE_DURATION,
                 delay ?: 100 * SIM_MS));
    put(service, "restart_max",
        value_of(compose, word ?: policy, SCENARIO_TYPE_DURATION,
                 delay != 0 ? 0 : 60 * SIM_S));
    put(service, "restart_limit",
        value_of(compose, limit, SCENARIO_TYPE_COUNT,
                 limit != NULL ? number_of(compose, limit, 1) : 0));
}

static void
add_limits(ComposeService *service)
{
    static const char *const units[] = {"",   "b",   "k", "kb", "kib", "m",
                                        "mb", "mib", "g", "gb", "gib", NULL};
    static const double factors[] = {1,      1,      0x1p10, 0x1p10,
                                     0x1p10, 0x1p20, 0x1p20, 0x1p20,
                                     0x1p30, 0x1p30, 0x1p30};
    Compose *compose = service->compose;
    const YamlNode *memory = get(service, "deploy.resources.limits.memory")
                                 ?: get(service, "mem_limit");
    const YamlNode *with_swap = get(service, "memswap_limit");
    const char *expected = "a size such as 512m or 2g";
    uint64_t size =
        memory ? quantity(compose, memory, units, factors, expected) : 0;

    if (memory != NULL && !service->tests) {
        put(service, "memory",
            value_of(compose, memory, SCENARIO_TYPE_SIZE, size));
    }
    if (size > 0 && with_swap != NULL) {
        if (strcmp(with_swap->text, "-1") == 0) {
            size = 0;
        } else {
            size =
                quantity(compose, with_swap, units, factors, expected) ?: size;
        }
    }
    if (size > 0) {
        put(service, "memory_limit",
            value_of(compose, memory, SCENARIO_TYPE_SIZE, size));
    }
}

void
compose_service_translate(ComposeService *service)
{
    Compose *compose = service->compose;
    const YamlNode *node = service->node;

    compose_keys_refuse(compose, "services", node,
                        compose_tree_printf(compose, "services.%s", node->key));
    service->group = compose_tree_new(compose, node, YAML_KIND_MAP);
    put_text(service, "name", node, group_name(compose, node->key));
    put(service, "count",
        value_of(compose, node, SCENARIO_TYPE_COUNT,
                 compose_service_count(compose, node)));
    add_program(service);
    add_variables(service);
    compose_container_translate(service);
    add_cpus(service);
    compose_mounts_translate(service);
    check_name(service);
    compose_networks_translate(service);
    add_waits(service);
    if (!service->tests) {
        add_stop(service);
    }
    if (!service->tests || get(service, "x-seedbed.exec") != NULL) {
        add_health(service);
        add_restart(service);
    }
    add_limits(service);
}
