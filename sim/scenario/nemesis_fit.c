/* SPDX-License-Identifier: Apache-2.0 */
/* The packages are written for a cluster with a leader, whose nodes all come
 * back. Other systems get the nearest faults that can hit them. */
#include "sim/scenario/nemesis_fit.h"

#include <string.h>

#include "sim/scenario/plan_draw.h"
#include "sim/scenario/scenario_command.h"

/* Docker waits as long for a program to stop. */
#define LINUX_STOP_TIME ((int64_t)(10 * SIM_S))
/* An outage costs much CPU time, so it is rarer unless a user names it. */
#define OUTAGES_RARER 40u

static bool
is(const char *selector, const char *text)
{
    return g_strcmp0(selector, text) == 0;
}

static void
replace(char **selector, const char *text)
{
    g_free(*selector);
    *selector = g_strdup(text);
}

/* Only a volume says which data should outlive a container. */
static bool
has_volume(const ScenarioCommand *command)
{
    const Image *image = command->like_docker && command->image != NULL
                             ? scenario_images->get(command->image, NULL)
                             : NULL;

    return image != NULL &&
           (*image->volumes || (command->volumes && *command->volumes));
}

/* Keeps @rate away from the groups with never_kill. A move of a group with a
 * volume becomes a replacement. */
static bool
spare(const Scenario *scenario, uint64_t word, FaultRate *rate)
{
    g_autoptr(GPtrArray) terms = g_ptr_array_new_with_free_func(g_free);
    bool all = is(rate->nodes, "all"), spared = false;
    g_autoptr(GSList) replaced = NULL; /* some of the terms */

    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];

        if (group->outside && !all) {
            continue;
        }
        if (group->never_kill) {
            spared = true;
        } else if (group->name != NULL) {
            g_ptr_array_add(terms,
                            g_strconcat(group->name, all ? "" : ":one", NULL));
            if (rate->kind == FAULT_MOVE && has_volume(&group->command)) {
                replaced =
                    g_slist_prepend(replaced, terms->pdata[terms->len - 1]);
            }
        } else {
            for (unsigned k = 0; k < group->count; k++) {
                g_ptr_array_add(terms,
                                g_strdup_printf("n%u", group->first + k));
            }
        }
    }
    if ((spared || replaced) && terms->len > 0 && (!all || terms->len == 1)) {
        const char *term = terms->pdata[dice_below(word, terms->len)];

        replace(&rate->nodes, term);
        rate->kind = g_slist_find(replaced, term) ? FAULT_REPLACE : rate->kind;
    } else if (spared && terms->len > 0) {
        g_autofree char *list = NULL;

        g_ptr_array_add(terms, NULL);
        list = g_strjoinv(", ", (char **)terms->pdata);
        g_free(rate->nodes);
        rate->nodes = g_strconcat("[", list, "]", NULL);
    }
    return terms->len > 0;
}

void
nemesis_fit_move(const ScenarioGroup *group, FaultRate *rate)
{
    if (rate->kind == FAULT_MOVE && group->name != NULL && !group->outside &&
        !group->never_kill && has_volume(&group->command)) {
        g_free(rate->nodes);
        rate->nodes = g_strconcat(group->name, ":one", NULL);
        rate->kind = FAULT_REPLACE;
    }
}

static bool
may_state_leader(const Scenario *scenario)
{
    bool may = false;

    for (unsigned i = 0; i < scenario->group_count; i++) {
        const ScenarioGroup *group = &scenario->groups[i];

        may |= !group->outside &&
               (!is(group->program, SCENARIO_COMMAND_PROGRAM) ||
                group->command.log[SCENARIO_LOG_LEADER] != NULL);
    }
    return may && scenario->cluster_count > 1;
}

bool
nemesis_fit(const Scenario *scenario, uint64_t word, FaultRate *rate)
{
    bool alone = scenario->node_count == 1;
    /* Maelstrom's nodes expect each request of a client exactly once. */
    bool clients =
        scenario->client_group_count > 0 && !scenario->expect.maelstrom;

    if (!(scenario->containers && scenario->fault_bursts) &&
        (is(rate->package, "platform") || is(rate->package, "segment"))) {
        return false;
    }
    rate->ends_at_stop = true;
    rate->mean_between *= plan_draw_is_outage(rate) ? OUTAGES_RARER : 1;
    if (is(rate->nodes, "leader") && !may_state_leader(scenario)) {
        replace(&rate->nodes, "one");
        if (is(rate->peers, "followers")) {
            replace(&rate->peers, NULL);
        }
    }
    if (fault_kind_is(rate->kind, FAULT_STOPS) && scenario->expect.commands) {
        rate->amount_max = LINUX_STOP_TIME;
    }
    if (fault_kind_is(rate->kind, FAULT_DOWN)) {
        return spare(scenario, word, rate);
    }
    if (rate->kind == FAULT_STALL) {
        return scenario->expect.commands;
    }
    if (rate->kind == FAULT_PARTITION_BRIDGE ||
        rate->kind == FAULT_PARTITION_RING ||
        rate->kind == FAULT_CLOG_SWIZZLE) {
        return scenario->cluster_count > 2;
    }
    if (!fault_kind_is(rate->kind, FAULT_PEERS)) {
        return true;
    }
    if (alone) {
        replace(&rate->peers, "clients");
    } else if (scenario->cut_clients && clients && is(rate->peers, "all")) {
        replace(&rate->peers, "[all, clients]");
    }
    /* Without checksums, programs would get damaged messages. */
    return (clients || !is(rate->peers, "clients")) &&
           (scenario->checksums || rate->netem == NULL ||
            strstr(rate->netem, "corrupt") == NULL);
}
