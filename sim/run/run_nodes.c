/* SPDX-License-Identifier: Apache-2.0 */
/* A node takes part if it exchanges a message, or orders a fault. Nodes that do
 * not use the network at all only have to run. */
#include "sim/run/run_nodes.h"

#include "sim/scenario/scenario_command.h"
#include "sim/scenario/scenario_script.h"

enum {
    RAN = 1,
    WORKED = 2, /* more than a script that ends at once */
    ORDERED = 4,
    CALLED_NODE = 8, /* it has tried to reach another node */
    MET_HOST = 16,
    MET_NODE = 32,
    FINISHED = 64,   /* its script */
    KEPT_DOWN = 128, /* a fault has kept a node from all messages */
};

static bool
is_own_program(const ScenarioGroup *group)
{
    return group->script.text != NULL || group->command.text != NULL ||
           strchr(group->program, '/') != NULL;
}

static uint8_t
parts_of(const Effect *effect, NodeId id, unsigned node_count)
{
    NodeId peer = effect->kind == EFFECT_OPEN   ? link_peer(effect->stream.link)
                  : effect->kind == EFFECT_SEND ? link_peer(effect->send.link)
                                                : 0;
    uint32_t probe = effect->kind == EFFECT_PROBE ? effect->probe.id : 0;

    if (probe == PROBE_SCRIPT &&
        effect->probe.values[1] == PROBE_SCRIPT_FINISHED) {
        return FINISHED;
    }
    return WORKED | (probe == PROBE_FAULT ? ORDERED : 0) |
           (peer != 0 && peer != id && peer <= node_count ? CALLED_NODE : 0);
}

void
run_nodes_observe(uint8_t *parts, const Scenario *scenario,
                  const Record *record)
{
    const Input *input = record->input;
    unsigned count = scenario->node_count;
    NodeId id = event_cell(record->event), peer = record->peer;

    if (input == NULL) {
        return;
    }
    if (peer != id && peer != 0 &&
        (input->kind == INPUT_MESSAGE ||
         (input->kind == INPUT_LINK && input->link.state == LINK_UP &&
          (input->link.link & LINK_ACCEPTED) == 0 && id <= count &&
          scenario_command_of(scenario, id) != NULL))) {
        uint8_t met = MET_HOST | (MAX(id, peer) <= count ? MET_NODE : 0);

        parts[0] |= met;
        parts[id <= count ? id : 0] |= met;
        parts[peer <= count ? peer : 0] |= met;
    }
    if (id <= count && (~parts[id] & (RAN | WORKED | MET_NODE)) != 0) {
        parts[id] |= RAN | (input->kind == INPUT_LINK ? WORKED : 0);
        for (unsigned i = 0; i < record->fx->count; i++) {
            parts[id] |= parts_of(&record->fx->items[i], id, count);
        }
    }
}

/* @all has the parts of all hosts, and @peers those of @group. Returns NULL if
 * the node took part. */
static const char *
why_idle(const ScenarioGroup *group, uint8_t own, uint8_t peers, uint8_t all)
{
    if (!(own & RAN)) {
        return "it never ran; check its key `after`, and the faults that keep "
               "it down";
    }
    if (group->command.like_docker || group->command.job || (own & ORDERED) ||
        (group->script.text != NULL &&
         !scenario_script_has_work(&group->script))) {
        return NULL;
    }
    if ((own & FINISHED) && !(own & WORKED) && (all & MET_HOST)) {
        return "its script ends without doing anything; check its conditions, "
               "and that it calls its functions";
    }
    if (all & KEPT_DOWN) {
        return NULL;
    }
    if (!(own & MET_NODE) && (own & CALLED_NODE)) {
        return "it never reached the nodes that it called; check their "
               "addresses and ports, and the links";
    }
    if (!(own & MET_NODE) && (all & MET_NODE) && !is_own_program(group) &&
        !group->outside) {
        return "it exchanged no message with another node; check who founds "
               "and joins the cluster in nodes.config, and the links";
    }
    /* The clients may ask only some nodes of a group. */
    return !(own & MET_HOST) && (all & MET_HOST) &&
                   (peers & (MET_HOST | MET_NODE)) != MET_HOST
               ? "it exchanged no message; check its program, and the "
                 "addresses that the others use"
               : NULL;
}

void
run_nodes_find_idle(const uint8_t *parts, Cell *const *cells, Checks *checks)
{
    const Scenario *scenario = checks_scenario(checks);
    g_autofree uint8_t *groups = g_malloc0(scenario->group_count);
    uint8_t all = parts[0];

    for (NodeId id = 1; id <= scenario->node_count; id++) {
        groups[cells[id]->group - scenario->groups] |= parts[id];
        all |= cells[id]->held_down && !(parts[id] & MET_HOST) ? KEPT_DOWN : 0;
    }
    for (NodeId id = 1; id <= scenario->node_count; id++) {
        const ScenarioGroup *group = cells[id]->group;
        const char *why = group->optional
                              ? NULL
                              : why_idle(group, parts[id],
                                         groups[group - scenario->groups], all);
        char key[32];

        if (why != NULL) {
            g_snprintf(key, sizeof key, "nodes.n%u", id);
            checks_lack(checks, parts[id] & RAN ? EVIDENCE_ONCE : EVIDENCE_MOST,
                        key, "node %u%s%s%s took no part: %s", id,
                        group->name ? " (" : "", group->name ?: "",
                        group->name ? ")" : "", why);
        }
    }
}
