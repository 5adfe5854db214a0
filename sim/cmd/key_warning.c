/* SPDX-License-Identifier: Apache-2.0 */
/* Some keys need another key, and some need programs that do certain work. Only
 * a finished run shows the latter. */
#include "sim/cmd/key_warning.h"

#include <string.h>

#include "sim/cmd/command.h"
#include "sim/engine/resolve.h"
#include "sim/scenario/scenario_read.h"
#include "sim/scenario/scenario_value.h"

#define IDLE "has no effect, because "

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

/* Returns the netem words that any link may get. Returns all words if they
 * depend on the seed or on a plan. */
static uint32_t
possible_words(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;
    unsigned timed = scenario->timed->count;
    uint32_t words = scenario->links.words;

    if (self->has_plan || scenario->swarm_asked ||
        find(scenario, "network.links.choose") != NULL) {
        return UINT32_MAX;
    }
    for (unsigned i = 0; i < scenario->rule_count; i++) {
        words |= scenario->rules[i].netem.words;
    }
    for (unsigned i = 0; i < timed + scenario->rate_count; i++) {
        const char *text = i < timed ? scenario->timed->faults[i].netem
                                     : scenario->rates[i - timed].netem;
        NetemConfig netem;

        if (text != NULL && netem_parse(text, scenario->files, &netem, NULL)) {
            words |= netem.words;
        }
    }
    return words;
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
    if ((netem->words & (NETEM_LIMIT | NETEM_LIMIT_BYTES)) &&
        !(words & NETEM_RATE)) {
        warn(self, key, "has a limit without effect; a queue needs `rate`");
    }
    if (netem->reorder > 0 && !(words & (NETEM_DELAY | NETEM_RATE))) {
        warn(self, key, "has `reorder` without effect; add `delay` or `rate`");
    }
    if (netem->mtu > 0 && !netem->mtu_drop && !(words & NETEM_LOSS) &&
        (!(words & (NETEM_DELAY | NETEM_RATE)) ||
         never(self, METRIC(streams_opened)))) {
        warn(self, key,
             "has `mtu`, which only sets the size of TCP's segments unless you "
             "add `drop` or `loss`");
    }
    if (netem->delay > 0 && netem->jitter == 0 && !netem->delay_added &&
        (netem->distribution->values != NULL || netem->delay_correlation > 0)) {
        warn(self, key,
             "has a distribution or correlation without effect; add a jitter, "
             "as in `delay 10ms 2ms`");
    }
}

static void
check_links(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;
    const NetemConfig *links = &scenario->links;
    uint32_t words = possible_words(self);

    check_netem(self, "network.links", links, words);
    if (links->delay > 0 && links->delay + links->jitter < scenario->floor &&
        ways_delay_min(self->ways) < scenario->floor) {
        warn(self, "network.links",
             "has a delay below network.floor; lower that, too");
    }
    for (unsigned i = 0; i < scenario->rule_count; i++) {
        g_autofree char *key = g_strdup_printf("network.rules.%u", i);

        check_netem(self, key, &scenario->rules[i].netem, words);
        if (!ways_rule_selects(self->ways, i)) {
            warn(self, key, IDLE "no direct link leads from `from` to `to`");
        } else if (resolve_needs_leader(&scenario->rules[i]) &&
                   scenario->cluster_count > 1 &&
                   never(self, METRIC(first_leader_ns))) {
            warn(self, key, "depends on the leader, but no node became one");
        }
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
    bool regions = false, zones = false;
    bool may_wait = may_have_faults(self);

    for (unsigned i = 0; i < scenario->group_count; i++) {
        regions |= scenario->groups[i].regions != NULL;
        zones |= scenario->groups[i].zones != NULL;
        may_wait |= scenario->groups[i].service_time > 0;
        check_list(self, &scenario->groups[i], "regions");
        check_list(self, &scenario->groups[i], "zones");
    }
    if (!may_wait) {
        warn_if_set(self, "nodes.inbox",
                    IDLE "no input waits without nodes.service_time");
    }
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];
        g_autofree char *key = g_strdup_printf("clients.%u", i);

        if (group->region != NULL && !regions) {
            warn(self, key,
                 "has a region, but no distance to the nodes; set "
                 "nodes.regions");
        }
        if (group->zone != NULL && !zones) {
            warn(self, key, "has a zone, but no node has one; set nodes.zones");
        }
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
    uint32_t words = possible_words(self);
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

/* Returns why a fault of @kind cannot hit some of @nodes, or NULL. */
static const char *
why_missed(const Scenario *scenario, FaultKind kind, const char *nodes,
           const char *peers)
{
    bool all_linux = true, may_lead = false, leader;
    Selector selector;

    if (resolve_names_client(nodes, scenario, 0)) {
        if (scenario->client_group_count == 0) {
            return "the scenario has no clients";
        }
        if (!fault_kind_is(kind, FAULT_HITS_CLIENTS) &&
            kind != FAULT_CLOCK_STEP && kind != FAULT_CLOCK_DRIFT) {
            return "it hits only nodes, not clients";
        }
    } else if (fault_kind_is(kind, FAULT_PEERS) && peers == NULL &&
               scenario->node_count == 1 && !scenario->cut_clients) {
        return "there is no other node; add `to: clients`";
    }
    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioCommand *command = &scenario->groups[i].command;

        all_linux &= command->text != NULL;
        may_lead |=
            command->text == NULL || command->log[SCENARIO_LOG_LEADER] != NULL;
    }
    leader = selector_parse(nodes, scenario, &selector, NULL) &&
             selector_has(&selector, SELECTOR_LEADER);
    selector_clear(&selector);
    return leader && !may_lead ? "no leader is known; set nodes.log.leader"
           : kind == FAULT_MEMORY && all_linux
               ? "it has no effect on Linux programs"
               : NULL;
}

/* The packages of faults.nemesis adapt themselves to the scenario. */
static void
check_faults(const KeyWarning *self)
{
    const Scenario *scenario = self->scenario;
    unsigned timed = scenario->timed->count;

    for (unsigned i = 0; !self->has_plan && i < timed + scenario->rate_count;
         i++) {
        const Fault *line = i < timed ? &scenario->timed->faults[i] : NULL;
        const FaultRate *rate = line ? NULL : &scenario->rates[i - timed];
        FaultKind kind = line ? line->kind : rate->kind;
        const char *nodes = line ? line->nodes : rate->nodes;
        const char *why = (line ? !line->groups && !line->by : !rate->package)
                              ? why_missed(scenario, kind, nodes ?: "all",
                                           line ? line->peers : rate->peers)
                              : NULL;

        if (why != NULL) {
            g_autofree char *what =
                g_strdup_printf("has a fault %s that cannot hit %s: %s",
                                fault_kind_name(kind), nodes ?: "a node", why);

            warn(self, line ? "faults.timed" : "faults.random", what);
        }
    }
}

void
key_warning_print(const KeyWarning *about)
{
    check_faults(about);
    check_links(about);
    check_hosts(about);
    check_work(about);
}
