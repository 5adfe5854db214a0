/* SPDX-License-Identifier: Apache-2.0 */
/* Tells the clients with test templates when the setup is complete, and when
 * all of them have run their first commands. As in world_waits.c, the effect
 * comes one window after its cause. */
#include "sim/linux/containers/containers.h"

#include <string.h>

#include "sim/linux/containers/template_rounds.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/streams.h"

typedef enum Stage { UNHEARD, WAITS, PREPARES, GATHERED, PREPARED } Stage;

typedef struct WorldSetup {
    bool complete;
    uint64_t draw; /* chooses the template in a Compose project; 0: not yet */
    uint8_t stages[NODE_ID_MAX + 1]; /* of clients */
} WorldSetup;

static void
answer(World *world, const Record *record, Stage from, Stage to, uint64_t order)
{
    SimTime now = event_at(record->event);

    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        if (world->plugin_state->setup->stages[id] == from) {
            world->plugin_state->setup->stages[id] = (uint8_t)to;
            world_orders_answer(world, id, now + world_lookahead(world), order,
                                now);
        }
    }
}

static void
observe(World *world, const Record *record)
{
    WorldPluginState *self = world->plugin_state;
    WorldSetup *setup = self->setup;
    uint8_t *stage = &setup->stages[event_cell(record->event)];
    bool in_rounds = template_rounds_run(self->rounds);
    bool changed = false, prepares = false;

    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];

        if (effect->kind == EFFECT_PROBE &&
            effect->probe.id == MAILBOX_PROBE_TEMPLATE) {
            const MailboxFields *fields = mailbox_fields(effect);

            changed = true;
            world->stirred |=
                fields->template.news != MAILBOX_TEMPLATE_PREPARED;
            setup->complete |= fields->template.news == MAILBOX_TEMPLATE_SETUP;
            if (fields->template.news == MAILBOX_TEMPLATE_WAITS) {
                *stage = WAITS;
            } else if (fields->template.news == MAILBOX_TEMPLATE_PREPARED) {
                *stage = fields->template.value != 0 ? GATHERED : PREPARED;
            }
        }
    }
    changed |=
        template_rounds_observe(self->rounds, world, record, setup->complete);
    if (!changed) {
        return;
    }
    in_rounds |= template_rounds_run(self->rounds);
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        if (setup->stages[id] != UNHEARD &&
            (in_rounds || id <= world->shared->scenario->node_count)) {
            setup->stages[id] = PREPARED;
        }
    }
    if (setup->complete) {
        uint64_t draw = streams_key(world->shared->seed, "template", 0, 0);

        /* That seed is the same for all runs with a shared start. */
        if (setup->draw == 0 && record->input != NULL &&
            world->shared->scenario->groups->command.like_docker &&
            memchr(setup->stages, WAITS, sizeof setup->stages) != NULL) {
            setup->draw = dice_u64(&record->input->dice, 1);
            self->drew_early = world->shares && world->all_ready;
            if (self->drew_early) {
                setup->draw =
                    streams_key(world->shared->own_seed, "template", 0, 0);
            }
        }
        draw = setup->draw ?: draw;
        answer(world, record, WAITS, PREPARES,
               mailbox_pack_order(MAILBOX_ORDER_SETUP, draw >> 40));
    }
    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        prepares |= setup->stages[id] == PREPARES;
    }
    if (!prepares) {
        answer(world, record, GATHERED, PREPARED, MAILBOX_ORDER_DRIVE);
    }
    if (world->waits != NULL) {
        world_waits_update(world, record);
    }
}

/* A client that is about to start may still turn out to have templates. */
static bool
holds(const World *world)
{
    const Scenario *scenario = world->shared->scenario;
    const WorldSetup *setup = world->plugin_state->setup;

    for (unsigned i = scenario->group_count; i < scenario->host_group_count;
         i++) {
        const NodeGroup *group = &scenario->hosts[i];
        bool is_due = scenario_command_of(scenario, group->first) != NULL &&
                      !world->waiting[i] &&
                      scenario_command_start(scenario, group->first) == 0;

        for (NodeId id = group->first; id < group->first + group->count; id++) {
            if (setup->stages[id] == UNHEARD ? is_due
                                             : setup->stages[id] < GATHERED) {
                return true;
            }
        }
    }
    return template_rounds_hold(world->plugin_state->rounds, scenario) ||
           (scenario->antithesis != NULL && !setup->complete);
}

void
world_setup_begin(World *world)
{
    static const WorldPart part = {
        .rank = 50, .observe = observe, .holds = holds};

    if (scenario_command_has_antithesis(world->shared->scenario)) {
        world->plugin_state->setup = g_new0(WorldSetup, 1);
        world->plugin_state->rounds = template_rounds_new();
        world_set_part(world, &part, true);
    }
}
