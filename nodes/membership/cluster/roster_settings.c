/* SPDX-License-Identifier: Apache-2.0 */
/* The table of settings, and keys that count for some nodes only. */
#include "nodes/membership/cluster/roster_settings.h"

#include <string.h>

#define ALL_KEYS (ROSTER_SETTINGS_KEYS + SCHEDULER_KEYS)
#define DAYS_30  (SIM_S * 3600 * 24 * 30)

enum { ROLE_VOTER, ROLE_WORKER };

static const char *const roles[] = {"voter", "worker", NULL};
static const char *const approvals[] = {"manual", "rule", "auto", NULL};

static const RosterSettings defaults = {
    .role = {roles, ROLE_VOTER},
    .approval = {approvals, ROSTER_MANUAL},
    .policy = {task_wire_policies, TASK_FIRST_FIT},
    .cpus = 1,
    .slots = 10,
    .pending_max = 100,
    .interval = 5 * SIM_S,
    .offline_after = 15 * SIM_S,
    .approval_timeout = 300 * SIM_S,
};

void
roster_settings_keys(RosterSettings *settings, ConfigKey *keys)
{
    const ConfigKey table[] = {
        {"role", CONFIG_CHOICE, &settings->role, 0, 0,
         "A voter votes when it has caught up. A worker gets the log, but "
         "never votes. Founders are voters. A member keeps the role with which "
         "it was approved."},
        {"tags", CONFIG_TEXT, settings->tags, 0, TAGS_MAX,
         "Words that describe the node, with commas between them: gpu,zone=a."},
        {"cpus", CONFIG_COUNT, &settings->cpus, 0, 1000000,
         "Number of CPUs that the node offers."},
        {"memory", CONFIG_SIZE, &settings->memory, 0, UINT64_C(1) << 50,
         "Memory that the node offers."},
        {"gpus", CONFIG_COUNT, &settings->gpus, 0, 1000000,
         "Number of GPUs that the node offers."},
        {"slots", CONFIG_COUNT, &settings->slots, 0, 100000,
         "The most tasks that the node runs at a time."},
        {"run_tasks", CONFIG_SWITCH, &settings->run_tasks, 0, 0,
         "The node runs tasks. On a live node, every peer can then run any "
         "command as the node's user. Every client can do the same, unless "
         "`permit` lines restrict the permission `run`. In a simulation the "
         "default is on."},
        {"policy", CONFIG_CHOICE, &settings->policy, 0, 0,
         "Decides whether later tasks may start while a queued task fits on no "
         "node. With `first-fit`, they may, until the queued task has waited "
         "for reserve_after. With `fcfs`, they may not. With `easy`, a task "
         "may start if it is not expected to delay the queued task (EASY "
         "backfilling). The leader's value is used."},
        {"join_after", CONFIG_DURATION, &settings->join_after, 0, DAYS_30,
         "At its first start, a node that is not a founder asks to join after "
         "this time."},
        {"leave", CONFIG_SWITCH, &settings->leave, 0, 0,
         "The node leaves the cluster, or takes back its request to join. "
         "With `off` again, the node asks to rejoin."},
        {"leave_on_stop", CONFIG_SWITCH, &settings->leave_on_stop, 0, 0,
         "A worker that is told to stop first tries to leave, for at most 800 "
         "ms. Voters ignore this, so that restarts do not shrink the quorum."},
        {"member_heartbeat", CONFIG_DURATION, &settings->interval, SIM_MS,
         DAYS_30,
         "Interval between the heartbeats of a node. Each is an entry of the "
         "log."},
        {"offline_after", CONFIG_DURATION, &settings->offline_after, SIM_MS,
         DAYS_30,
         "A member is offline after this time without a heartbeat. The time "
         "is at least twice member_heartbeat. The leader's value is used."},
        {"approval", CONFIG_CHOICE, &settings->approval, 0, 0,
         "With `manual`, each new node waits for an operator. With `rule`, a "
         "node with one of approve_tags joins at once, and the others wait. "
         "With `auto`, all join at once. The leader's value is used."},
        {"approve_tags", CONFIG_TEXT, settings->approve_tags, 0, TAGS_MAX,
         "The tags for approval=rule, with commas between them. "
         "The leader's value is used."},
        {"approval_timeout", CONFIG_DURATION, &settings->approval_timeout,
         SIM_MS, DAYS_30,
         "A request to join expires after this time. "
         "The leader's value is used."},
        {"approvals_max", CONFIG_COUNT, &settings->pending_max, 0, NODE_SET_MAX,
         "Maximum number of nodes that wait for approval. Further nodes are "
         "refused, and ask again after member_heartbeat. "
         "The leader's value is used."},
    };

    G_STATIC_ASSERT(G_N_ELEMENTS(table) == ROSTER_SETTINGS_KEYS);
    *settings = defaults;
    memcpy(keys, table, sizeof(table));
}

/* The lines that have no plain key of this table. */
typedef struct Sorted {
    GString *own;  /* for this node, without the nodes in their keys */
    GString *rest; /* without nodes */
    const char *sources[ROSTER_SETTINGS_KEYS]; /* the line of each in `own` */
    const char *idle; /* a line that names no existing node */
} Sorted;

static int
key_size(const char *line)
{
    return (int)strcspn(line, "=");
}

/* Adds a @line such as "role-n4-n6=worker" to @sorted, which borrows it. */
static bool
sort_line(const char *line, const NodeSetup *setup, Sorted *sorted, char *error,
          size_t error_size)
{
    size_t size = strcspn(line, "=");
    g_autofree char *key = g_strndup(line, size), *plain = NULL;
    g_auto(GStrv) parts = g_strsplit(key, "-n", 3);
    unsigned count = g_strv_length(parts), place = 0;
    ConfigKey keys[ROSTER_SETTINGS_KEYS];
    RosterSettings unused;
    guint64 first, last;

    if (count < 2) {
        g_string_append_printf(sorted->rest, "%s\n", line);
        return true;
    }
    if (!g_ascii_string_to_unsigned(parts[1], 10, 1, NODE_SET_MAX, &first,
                                    NULL) ||
        !g_ascii_string_to_unsigned(parts[count - 1], 10, first, NODE_SET_MAX,
                                    &last, NULL)) {
        g_snprintf(error, error_size,
                   "%.60s: expected a node or a range after the key, such as "
                   "-n4 or -n4-n6",
                   key);
        return false;
    }
    roster_settings_keys(&unused, keys);
    while (strcmp(keys[place].name, parts[0]) != 0) {
        if (++place == ROSTER_SETTINGS_KEYS) {
            g_snprintf(error, error_size,
                       "%.60s: only the keys under SETTINGS OF cluster in "
                       "seedbed-scenario(5) can be set for single nodes",
                       key);
            return false;
        }
    }
    plain = g_strconcat(parts[0], line + size, "\n", NULL);
    if (first <= setup->self && setup->self <= last) {
        const char *other = sorted->sources[place];

        if (other != NULL) {
            g_snprintf(error, error_size,
                       "%s: node %u already gets this setting from %.*s", key,
                       setup->self, key_size(other), other);
            return false;
        }
        sorted->sources[place] = line;
        g_string_append(sorted->own, plain);
    } else if (first > setup->node_count) {
        sorted->idle = line;
    }
    return config_parse(plain, keys, ROSTER_SETTINGS_KEYS, error, error_size);
}

static unsigned
count_founders(const RosterSettings *settings, const NodeSetup *setup)
{
    unsigned founders = (unsigned)settings->service.raft.founders;

    founders = founders != 0 ? founders : setup->founders;
    return founders != 0 ? MIN(founders, setup->node_count) : setup->node_count;
}

/* Returns what is wrong with @settings, or NULL. */
static const char *
mistake(const RosterSettings *settings, const NodeSetup *setup)
{
    if (!tags_valid(settings->tags)) {
        return "tags: " TAGS_EXPECTED;
    }
    if (tags_name_a_node(settings->tags)) {
        return "tags: a tag such as n4 stands for the node with that number; "
               "choose another one";
    }
    if (!tags_valid(settings->approve_tags)) {
        return "approve_tags: " TAGS_EXPECTED;
    }
    if (settings->approval.chosen == ROSTER_RULE &&
        settings->approve_tags[0] == '\0') {
        return "approval: found rule, expected approve_tags with it";
    }
    if (settings->offline_after < 2 * settings->interval) {
        return "offline_after: expected at least twice member_heartbeat "
               "(defaults: 15 s and 5 s)";
    }
    if (settings->role.chosen == ROLE_WORKER &&
        setup->self <= settings->founders) {
        return "role: a founder cannot be a worker; set founders to a number "
               "below those of all workers";
    }
    if (!node_set_is_empty(&settings->service.raft.witnesses)) {
        return "witnesses: the program cluster has only voters and workers";
    }
    if (settings->swim.acquainted > settings->founders) {
        return "acquainted: expected no more nodes than there are founders";
    }
    return settings->swim.names != 0
               ? "names: in the program cluster, each node has its own name"
               : NULL;
}

bool
roster_settings_read(RosterSettings *settings, const NodeSetup *setup,
                     GString *rest, char *error, size_t error_size)
{
    g_autoptr(GString) others = g_string_new(NULL);
    g_autoptr(GString) own = g_string_new(NULL);
    g_auto(GStrv) lines = NULL;
    ConfigKey keys[ALL_KEYS];
    Sorted sorted = {.own = own, .rest = others, .idle = ""};
    const char *wrong;

    roster_settings_keys(settings, keys);
    scheduler_keys(&settings->scheduler, keys + ROSTER_SETTINGS_KEYS);
    settings->run_tasks = setup->peers == NULL;
    if (!config_take(setup->config, keys, ALL_KEYS, others, error,
                     error_size)) {
        return false;
    }
    lines = g_strsplit(others->str, "\n", -1);
    g_string_truncate(others, 0);
    for (unsigned i = 0; lines[i] != NULL; i++) {
        if (!sort_line(lines[i], setup, &sorted, error, error_size)) {
            return false;
        }
    }
    if (!config_parse(own->str, keys, ROSTER_SETTINGS_KEYS, error,
                      error_size) ||
        !swim_settings_read(&settings->swim, others->str, rest, error,
                            error_size) ||
        !service_settings_read(&settings->service, rest->str, error,
                               error_size)) {
        return false;
    }
    g_snprintf(settings->idle_key, sizeof(settings->idle_key), "%.*s",
               key_size(sorted.idle), sorted.idle);
    settings->founders = count_founders(settings, setup);
    if (setup->self <= settings->founders) {
        settings->join_after = 0;
    }
    wrong = mistake(settings, setup);
    if (wrong != NULL) {
        g_strlcpy(error, wrong, error_size);
    }
    return wrong == NULL;
}

bool
roster_settings_parse(RosterSettings *settings, NodeSetup setup, Slice bytes,
                      GString *rest, char *error, size_t error_size)
{
    g_autofree char *text =
        g_strndup(bytes.size > 0 ? (const char *)bytes.data : "", bytes.size);

    setup.config = text;
    return roster_settings_read(settings, &setup, rest, error, error_size);
}

static bool
may_change(const char *name)
{
    return strcmp(name, "role") != 0;
}

void
roster_settings_change(RosterSettings *settings, const RosterSettings *fresh,
                       uint64_t counts[2], GString *kept)
{
    ConfigKey keys[2][ALL_KEYS], swim[2][SWIM_SETTINGS_KEYS];
    RosterSettings both[2];

    for (unsigned i = 0; i < 2; i++) {
        roster_settings_keys(&both[i], keys[i]);
        scheduler_keys(&both[i].scheduler, keys[i] + ROSTER_SETTINGS_KEYS);
        swim_settings_keys(&both[i].swim, swim[i]);
    }
    both[0] = *settings;
    both[1] = *fresh;
    config_change(keys[0], keys[1], ALL_KEYS, may_change, counts, kept);
    config_change(swim[0], swim[1], SWIM_SETTINGS_KEYS,
                  swim_settings_may_change, counts, kept);
    *settings = both[0];
}

RosterOffer
roster_settings_offer(const RosterSettings *settings)
{
    RosterOffer offer = SEEDBED__CLUSTER__OFFER__INIT;

    offer.worker = settings->role.chosen == ROLE_WORKER;
    offer.tags = (char *)settings->tags;
    offer.cpus = settings->cpus;
    offer.memory = settings->memory;
    offer.gpus = settings->gpus;
    offer.slots = settings->run_tasks ? settings->slots : 0;
    return offer;
}

RosterRules
roster_settings_rules(const RosterSettings *settings)
{
    RosterRules rules = SEEDBED__CLUSTER__RULES__INIT;

    rules.approval = (uint32_t)settings->approval.chosen;
    rules.approve_tags = (char *)settings->approve_tags;
    rules.approval_timeout = settings->approval_timeout;
    rules.pending_max = settings->pending_max;
    rules.offline_after = settings->offline_after;
    return rules;
}
