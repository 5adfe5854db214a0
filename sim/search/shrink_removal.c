/* SPDX-License-Identifier: Apache-2.0 */
/* A removal may leave an invalid scenario. The caller writes it as text and
 * parses it again to find out. */
#include "sim/search/shrink_removal.h"

#include <string.h>

#include "sim/scenario/scenario_keys.h"
#include "sim/search/shrink_knob.h"

typedef enum RemovalKind {
    /* Removals of list items come first: removals are applied from the end, so
     * the indexes of the others stay valid. */
    REMOVE_RULE,
    REMOVE_GROUP, /* of nodes outside the cluster */
    REMOVE_CLIENTS,
    REMOVE_CONFIG,
    REMOVE_WORD, /* of the links, NETEM_...; 0: the jitter */
    REMOVE_TOPOLOGY,
    REMOVE_REGIONS,
    REMOVE_SERVICE,
    REMOVE_OFFSET,
    REMOVE_DRIFT,
    REMOVE_MEMORY,
    REMOVE_DISK_JITTER,
    REMOVE_DISK_RATE,
    REMOVE_VERB,
    REMOVE_ZIPF,
    REMOVE_VALUES,
    REMOVE_CLIENT_REGION,
    REMOVE_CLIENT_CONFIG,
} RemovalKind;

/* A common value for a write's size, used instead of unusual ones. */
#define VALUE_SIZE 16u

static void list_nodes(const ScenarioGroup *group, unsigned index,
                       GArray *removals);
static void list_clients(const Scenario *scenario, GArray *removals);
static bool has_key(const ClientGroup *group, const char *key);
static void add(GArray *removals, RemovalKind kind, unsigned index,
                unsigned part);
static void take(Scenario *scenario, const ShrinkRemoval *removal);
static void take_nodes(Scenario *scenario, const ShrinkRemoval *removal);
static void take_clients(Scenario *scenario, const ShrinkRemoval *removal);
static unsigned config_lines(const ScenarioGroup *group);
static void take_config(ScenarioGroup *group, unsigned index);
static void take_line(char **lines, unsigned index);

GArray *
shrink_removal_list(const Scenario *scenario, bool workload)
{
    GArray *removals = g_array_new(FALSE, FALSE, sizeof(ShrinkRemoval));

    for (unsigned i = 0; i < scenario->rule_count; i++) {
        add(removals, REMOVE_RULE, i, 0);
    }
    for (unsigned i = 0; workload && i < scenario->group_count; i++) {
        if (scenario->groups[i].outside) {
            add(removals, REMOVE_GROUP, i, 0);
        }
    }
    for (unsigned i = 0; workload && i < scenario->client_group_count; i++) {
        add(removals, REMOVE_CLIENTS, i, 0);
    }
    for (unsigned i = 0; i < scenario->group_count; i++) {
        for (unsigned line = 0; line < config_lines(&scenario->groups[i]);
             line++) {
            add(removals, REMOVE_CONFIG, i, line);
        }
    }
    for (unsigned word = 1; word < 1u << NETEM_WORDS; word <<= 1) {
        if ((scenario->links.words & word) != 0) {
            add(removals, REMOVE_WORD, 0, word);
        }
    }
    if (scenario->links.jitter > 0) {
        add(removals, REMOVE_WORD, 0, 0);
    }
    if (strcmp(scenario->topology, "mesh") != 0 &&
        scenario->topology[0] != '\0') {
        add(removals, REMOVE_TOPOLOGY, 0, 0);
    }
    for (unsigned i = 0; i < scenario->group_count; i++) {
        list_nodes(&scenario->groups[i], i, removals);
    }
    if (workload) {
        list_clients(scenario, removals);
    }
    return removals;
}

static bool
is_region(const char *name)
{
    return name != NULL && !g_str_equal(name, SCENARIO_NO_REGION);
}

static void
list_nodes(const ScenarioGroup *group, unsigned index, GArray *removals)
{
#define ADD_IF(condition, kind)                                                \
    if (condition) {                                                           \
        add(removals, kind, index, 0);                                         \
    }
    ADD_IF(is_region(group->regions != NULL ? *group->regions : NULL),
           REMOVE_REGIONS)
    ADD_IF(group->service_time > 0, REMOVE_SERVICE)
    ADD_IF(group->clock_offset_max > SCENARIO_CLOCK_SKEW, REMOVE_OFFSET)
    ADD_IF(group->clock_drift_ppb_max > 0, REMOVE_DRIFT)
    ADD_IF(group->memory_budget > 0, REMOVE_MEMORY)
    ADD_IF(group->disk_jitter + group->disk_sync_p99 > 0, REMOVE_DISK_JITTER)
    ADD_IF(group->disk_rate > 0, REMOVE_DISK_RATE)
#undef ADD_IF
}

static void
list_clients(const Scenario *scenario, GArray *removals)
{
    for (unsigned i = 0; i < scenario->client_group_count; i++) {
        const ClientGroup *group = &scenario->clients[i];

        for (unsigned verb = 0; verb < G_N_ELEMENTS(group->weight); verb++) {
            if (has_key(group, "mix") && group->weight[verb] > 0) {
                add(removals, REMOVE_VERB, i, verb);
            }
        }
        if (has_key(group, "zipf") && group->zipf_milli > 0) {
            add(removals, REMOVE_ZIPF, i, 0);
        }
        if (has_key(group, "value_size") && group->value_size > VALUE_SIZE) {
            add(removals, REMOVE_VALUES, i, 0);
        }
        for (unsigned line = 0;
             group->config.lines != NULL && group->config.lines[line] != NULL;
             line++) {
            add(removals, REMOVE_CLIENT_CONFIG, i, line);
        }
        if (is_region(group->region)) {
            add(removals, REMOVE_CLIENT_REGION, i, 0);
        }
    }
}

static bool
has_key(const ClientGroup *group, const char *key)
{
    return scenario_keys_unfit(group, key) == NULL;
}

static void
add(GArray *removals, RemovalKind kind, unsigned index, unsigned part)
{
    ShrinkRemoval removal = {kind, index, part};

    g_array_append_val(removals, removal);
}

void
shrink_removal_apply(Scenario *scenario, const GArray *removals,
                     const uint8_t *keep)
{
    for (unsigned i = removals->len; i-- > 0;) {
        if (!keep[i]) {
            take(scenario, &g_array_index(removals, ShrinkRemoval, i));
        }
    }
}

static void
take(Scenario *scenario, const ShrinkRemoval *removal)
{
    NetemConfig *links = &scenario->links;

    switch ((RemovalKind)removal->kind) {
    case REMOVE_RULE:
        g_free(scenario->rules[removal->index].from);
        g_free(scenario->rules[removal->index].to);
        scenario->rule_count--;
        memmove(&scenario->rules[removal->index],
                &scenario->rules[removal->index + 1],
                (scenario->rule_count - removal->index) * sizeof(LinkRule));
        break;
    case REMOVE_WORD:
        if (removal->part == 0) {
            links->jitter = 0;
            links->delay_correlation = 0;
            links->distribution = netem_none().distribution;
        } else {
            netem_remove(links, (NetemWord)removal->part);
        }
        break;
    case REMOVE_TOPOLOGY:
        g_free(scenario->topology);
        scenario->topology = g_strdup("mesh");
        break;
    case REMOVE_GROUP:
    case REMOVE_CONFIG:
    case REMOVE_REGIONS:
    case REMOVE_SERVICE:
    case REMOVE_OFFSET:
    case REMOVE_DRIFT:
    case REMOVE_MEMORY:
    case REMOVE_DISK_JITTER:
    case REMOVE_DISK_RATE:
        take_nodes(scenario, removal);
        break;
    default:
        take_clients(scenario, removal);
        break;
    }
}

static void
take_nodes(Scenario *scenario, const ShrinkRemoval *removal)
{
    ScenarioGroup *group = &scenario->groups[removal->index];

    switch ((RemovalKind)removal->kind) {
    case REMOVE_GROUP:
        shrink_knob_resize(scenario, removal->index, 0);
        scenario_group_clear(group);
        scenario->group_count--;
        memmove(group, group + 1,
                (scenario->group_count - removal->index) * sizeof(*group));
        break;
    case REMOVE_CONFIG:
        take_config(group, removal->part);
        break;
    case REMOVE_REGIONS:
        for (char **at = group->regions; *at != NULL; at++) {
            g_free(*at);
            *at = g_strdup(SCENARIO_NO_REGION);
        }
        break;
    case REMOVE_SERVICE:
        group->service_time = 0;
        break;
    case REMOVE_OFFSET:
        group->clock_offset_max = 0;
        break;
    case REMOVE_DRIFT:
        group->clock_drift_ppb_max = 0;
        break;
    case REMOVE_MEMORY:
        group->memory_budget = 0;
        break;
    case REMOVE_DISK_JITTER:
        group->disk_jitter = group->disk_sync_p99 = 0;
        break;
    case REMOVE_DISK_RATE:
        group->disk_rate = 0;
        break;
    default:
        g_assert_not_reached();
    }
}

static void
take_clients(Scenario *scenario, const ShrinkRemoval *removal)
{
    ClientGroup *group = &scenario->clients[removal->index];

    switch ((RemovalKind)removal->kind) {
    case REMOVE_CLIENTS:
        scenario_client_clear(group);
        scenario->client_group_count--;
        memmove(group, group + 1,
                (scenario->client_group_count - removal->index) *
                    sizeof(*group));
        break;
    case REMOVE_VERB:
        group->weight[removal->part] = 0;
        break;
    case REMOVE_ZIPF:
        group->zipf_milli = 0;
        break;
    case REMOVE_VALUES:
        group->value_size = VALUE_SIZE;
        break;
    case REMOVE_CLIENT_REGION:
        g_free(group->region);
        group->region = g_strdup(SCENARIO_NO_REGION);
        break;
    case REMOVE_CLIENT_CONFIG:
        take_line(group->config.lines, removal->part);
        take_line(group->config.places, removal->part);
        break;
    default:
        g_assert_not_reached();
    }
}

static unsigned
config_lines(const ScenarioGroup *group)
{
    unsigned count = 0;

    for (const char *at = group->config; at != NULL && *at != '\0';
         at = strchr(at, '\n'), at = at != NULL ? at + 1 : NULL) {
        count++;
    }
    return count;
}

static void
take_config(ScenarioGroup *group, unsigned index)
{
    g_auto(GStrv) lines = g_strsplit(group->config, "\n", -1);
    GString *text = g_string_new(NULL);

    for (unsigned i = 0; lines[i] != NULL; i++) {
        if (i != index && lines[i][0] != '\0') {
            g_string_append_printf(text, "%s\n", lines[i]);
        }
    }
    g_free(group->config);
    group->config = g_string_free(text, FALSE);
}

/* Frees line @index and moves the later ones up, including the NULL at the
 * end. */
static void
take_line(char **lines, unsigned index)
{
    g_free(lines[index]);
    do {
        lines[index] = lines[index + 1];
    } while (lines[index++] != NULL);
}

void
shrink_keep_lines(Scenario *scenario, const uint8_t *keep)
{
    Plan *plan = plan_new();

    for (unsigned i = 0; i < scenario->timed->count; i++) {
        Fault fault = scenario->timed->faults[i];

        /* The program would order a missing line again. */
        fault.ignored = !keep[i];
        if (keep[i] || fault.ordered != NULL) {
            plan_add(plan, &fault);
        }
    }
    plan_add_ignored(plan, scenario->timed);
    plan_sort(plan);
    plan_free(scenario->timed);
    scenario->timed = plan;
}

void
shrink_move_lines(Scenario *scenario, unsigned index, unsigned number)
{
    Plan *plan = scenario->timed;
    SimTime by = SIM_MS;

    for (unsigned i = 0; i < number / 2; i++) {
        by += by / 2;
    }
    for (unsigned i = index + 1; i < plan->count; i++) {
        SimTime *at = &plan->faults[i].at;

        if (number % 2 == 0) {
            *at += by;
        } else {
            *at = MAX(*at, plan->faults[index].at + by) - by;
        }
    }
    plan_sort(plan);
}
