/* SPDX-License-Identifier: Apache-2.0 */
/* Some keys need another key, and some need programs that do certain work. Only
 * a finished run shows the latter. */
#include "sim/cmd/key_warning.h"

#include <string.h>

#include "sim/cmd/command.h"
#include "sim/engine/ways.h"
#include "sim/run/run_evidence.h"
#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_source.h"
#include "sim/scenario/scenario_value.h"

#define IDLE "has no effect, because "

typedef struct KeyWarning {
    const char *verb, *variant;
    const Scenario *scenario;
    Ways *ways;
    const RunResult *result; /* or NULL */
    bool has_plan;           /* --plan replaces the faults of the scenario */
} KeyWarning;

static void
warn(const KeyWarning *self, const char *key, const char *what)
{
    g_autofree char *line = g_strconcat(key, " ", what, NULL);
    bool varied = self->variant[0] != '\0';

    if (g_quark_try_string(line) == 0) {
        command_complain(self->verb, "warning: %s%s%s%s", varied ? "with " : "",
                         self->variant, varied ? ": " : "",
                         g_intern_string(line));
    }
}

static const YamlNode *
find(const Scenario *scenario, const char *key)
{
    return scenario_read_find(yaml_tree_root(scenario->tree), key);
}

/* A stored scenario has every key, so a default value does not count. */
static bool
is_set(const ScenarioField *field, const YamlNode *node)
{
    bool resets = field->offset == offsetof(Scenario, stream_reset);
    const char *usual = field->fallback ?: (resets ? "10 s" : "false");
    int64_t a, b;

    if (node == NULL || node->text == NULL) {
        return node != NULL;
    }
    return strcmp(node->text, usual) != 0 &&
           !(scenario_value_parse(field->type, node->text, &a) &&
             scenario_value_parse(field->type, usual, &b) && a == b);
}

/* Warns about each number that is set and whose key begins with @prefix. */
static void
warn_if_set(const KeyWarning *self, const char *prefix, const char *what)
{
    const Scenario *scenario = self->scenario;
    const ScenarioField *field;

    for (unsigned at = 0; (field = scenario_keys_next("", &at)) != NULL;) {
        bool set;

        if (!g_str_has_prefix(field->path, prefix) ||
            field->type >= SCENARIO_TYPE_KIND) {
            continue;
        }
        set = is_set(field, find(scenario, field->path));
        for (unsigned i = 0;
             scenario_keys_is_default(field) && i < scenario->group_count;
             i++) {
            set |= is_set(
                field,
                scenario_read_find(scenario->groups[i].item,
                                   scenario_keys_tail(field, SCENARIO_GROUPS)));
        }
        if (set) {
            warn(self, field->path, what);
        }
    }
}

/* Returns true if a finished run has counted nothing in @metric, and no other
 * seed is likely to. */
static bool
never(const KeyWarning *self, const char *metric)
{
    return self->result != NULL && self->result->verdict == RUN_PASS &&
           !self->has_plan && self->scenario->rate_count == 0 &&
           !self->scenario->swarm_asked &&
           run_metric(self->result, metric) == 0;
}

/* Scripts and Linux programs may order faults. */
static bool
may_have_faults(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;

    return self->has_plan || scenario->swarm_asked ||
           scenario->timed->count + scenario->rate_count > 0 ||
           scenario->expect.scripts || scenario->expect.commands;
}

static void
check_netem(const KeyWarning *self, const char *key, const NetemConfig *netem,
            uint32_t words)
{
    const Scenario *scenario = self->scenario;

    if ((netem->words & (NETEM_DUPLICATE | NETEM_REORDER | NETEM_CORRUPT)) &&
        !scenario->datagrams_asked &&
        scenario_cpu_measured(scenario->groups->program) != NULL &&
        !g_str_equal(scenario->groups->program, "echo")) {
        warn(self, key,
             "doubles, reorders or damages packets, but TCP hides that from "
             "built-in nodes; to test them, set network.stream.datagrams: "
             "false");
    }
    if (netem->mtu > 0 && !netem->mtu_drop && !(words & NETEM_LOSS) &&
        (!(words & (NETEM_DELAY | NETEM_RATE)) ||
         never(self, METRIC(streams_opened)))) {
        warn(self, key,
             "has `mtu`, which only sets the size of TCP's segments unless you "
             "add `drop` or `loss`");
    }
}

static void
check_links(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;
    const NetemConfig *links = &scenario->links;
    uint32_t words = run_evidence_link_words(self->scenario, self->has_plan);

    check_netem(self, "network.links", links, words);
    if (links->delay > 0 && links->delay + links->jitter < scenario->floor &&
        ways_delay_min(self->ways) < scenario->floor) {
        warn(self, "network.links",
             "has a delay below network.floor; lower that, too");
    }
    for (unsigned i = 0; i < scenario->rule_count; i++) {
        g_autofree char *key = g_strdup_printf("network.rules.%u", i);

        check_netem(self, key, &scenario->rules[i].netem, words);
    }
    if (!(words & NETEM_CORRUPT)) {
        warn_if_set(self, "network.checksums", IDLE "no link has `corrupt`");
    }
    if (scenario->expect.commands) {
        warn_if_set(self, "network.stream.buffer",
                    "does not bind Linux programs, whose sockets have their "
                    "own buffers");
        warn_if_set(self, "network.stream.read",
                    "does not bind Linux programs; use the fault segment");
    } else {
        warn_if_set(self, "network.containers",
                    IDLE "no host runs a Linux program");
    }
}

/* A count from the command line or from a range may leave names unused. */
static void
check_list(const KeyWarning *self, const ScenarioGroup *group, const char *key)
{
    const YamlNode *map = group->item ?: find(self->scenario, "nodes");
    const YamlNode *list = scenario_read_find(map, key);
    const YamlNode *count = scenario_read_find(map, "count");
    g_autofree char *path = g_strconcat(group->path, key, NULL);

    if (list != NULL && list->count > group->count &&
        (count == NULL ||
         (count->line != 0 && strstr(count->text ?: "..", "..") == NULL))) {
        warn(self, path,
             "has more names than there are nodes; the last ones have no "
             "effect");
    }
}

static void
check_hosts(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;
    bool may_wait = may_have_faults(self);

    for (unsigned i = 0; i < scenario->group_count; i++) {
        may_wait |= scenario->groups[i].service_time > 0 ||
                    scenario->groups[i].cpu.call != SCENARIO_CPU_UNKNOWN;
        check_list(self, &scenario->groups[i], "regions");
        check_list(self, &scenario->groups[i], "zones");
    }
    if (!may_wait) {
        warn_if_set(self, "nodes.inbox",
                    IDLE "no input waits without nodes.cpu");
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        g_autofree char *key = g_strdup_printf("clients.%u", i);

        for (unsigned k = 0; k < MIN(group->on_count, group->count); k++) {
            const ScenarioGroup *node =
                scenario_node_group(scenario, group->on_first + k);

            if (group->uplink == 0 && node->uplink > 0) {
                warn(self, key,
                     "does not share the uplink of its node; give it an uplink "
                     "of its own");
            } else if (group->downlink == 0 && node->downlink > 0) {
                warn(self, key,
                     "does not share the downlink of its node; give it a "
                     "downlink of its own");
            }
        }
    }
}

static void
check_work(const KeyWarning *self)
{
    uint32_t words = run_evidence_link_words(self->scenario, self->has_plan);
    bool streams = !never(self, METRIC(streams_opened));

    if (!streams) {
        warn_if_set(self, "network.stream.buffer", IDLE "no stream was opened");
        warn_if_set(self, "network.stream.read", IDLE "no stream was opened");
    }
    if (words == 0 && !may_have_faults(self) &&
        self->scenario->groups->regions == NULL &&
        self->scenario->groups->uplink == 0 &&
        self->scenario->groups->downlink == 0) {
        warn_if_set(self, "network.stream.datagrams",
                    "hardly matters on perfect links; set network.links");
    }
    if (never(self, METRIC(messages_dropped)) &&
        !(streams && may_have_faults(self)) &&
        !(words & (NETEM_LOSS | NETEM_CORRUPT))) {
        const char *what =
            "matters only for lost or late packets, and the run lost none";

        warn_if_set(self, "network.stream.retry", what);
        warn_if_set(self, "network.stream.reset", what);
    }
    /* The translation of every Compose file sets disk.size. */
    if (never(self, METRIC(disk_reads)) &&
        !self->scenario->groups->command.like_docker) {
        bool unused =
            never(self, METRIC(disk_writes)) && never(self, METRIC(disk_syncs));

        warn_if_set(self, unused ? "disk." : "disk.read",
                    unused ? IDLE "no node used its disk"
                           : IDLE "no node waited for a read");
    }
}

void
key_warning_print(const char *verb, const RunOptions *options, char **sets,
                  const char *variant, const RunResult *result)
{
    static bool warned;
    Scenario *scenario = scenario_load(
        options->scenario, (const char *const *)sets,
        sets != NULL ? g_strv_length(sets) : 0, options->seed, NULL);
    const char *stale =
        scenario != NULL && !warned ? scenario_source_stale() : NULL;
    KeyWarning self = {verb, variant, scenario,
                       NULL, result,  options->plan != NULL};
    unsigned hosts;

    if (scenario == NULL) {
        return; /* the run reports it */
    }
    hosts = scenario->node_count;
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        hosts += scenario->clients[i].count;
    }
    self.ways = ways_new(scenario, options->seed, hosts);
    check_links(&self);
    check_hosts(&self);
    check_work(&self);
    if (hosts == scenario->node_count && !warned &&
        scenario_source_translator != NULL &&
        scenario_source_translator->warning() != NULL) {
        command_complain(verb, "%s", scenario_source_translator->warning());
        warned = true;
    }
    if (stale != NULL) {
        command_complain(verb, "warning: " SCENARIO_SOURCE_OLD ": %s", stale);
        warned = true;
    }
    ways_free(self.ways);
    scenario_free(scenario);
}
