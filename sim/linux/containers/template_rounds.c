/* SPDX-License-Identifier: Apache-2.0 */
/* A host keeps nothing between two rounds. So a node that has started again
 * only gets the order of the current round once more. */
#include "sim/linux/containers/template_rounds.h"

#include <string.h>

#include "sim/linux/containers/containers.h"
#include "sim/linux/kernel/mailbox.h"
#include "sim/scenario/scenario_command.h"
#include "sim/util/streams.h"

#define COMMANDS_MAX 4096u
#define BIT(kind)    (1u << (kind))
#define DRIVERS                                                                \
    (BIT(MAILBOX_PARALLEL) | BIT(MAILBOX_SERIAL) | BIT(MAILBOX_SINGLETON))

typedef enum Stage {
    UNHEARD,
    WAITS, /* for the order of the current round */
    WORKS,
    GATHERED, /* it has ended the current round */
    AWAY,     /* it is down, and may start again */
    GONE,     /* it has no commands, or has ended for good */
} Stage;

typedef struct Command {
    NodeId host;             /* 0: there is no such command */
    uint32_t template, name; /* hashes */
    unsigned kind;
} Command;

struct TemplateRounds {
    bool begun;
    bool interrupted; /* a host has gone down while it ran a command */
    MailboxRound round;
    SimTime round_at;
    uint64_t draw;  /* from the latest step; many runs share CellWorld.seed */
    Command chosen; /* its template is that of the run */
    Command leads[MAILBOX_ROUND_END]; /* by round; it waits for their hosts */
    uint8_t stages[NODE_ID_MAX + 1], running[NODE_ID_MAX + 1];
    unsigned count;
    Command commands[COMMANDS_MAX];
};

TemplateRounds *
template_rounds_new(void)
{
    return g_new0(TemplateRounds, 1);
}

/* Services often have the image of the tests, but not their variables. So a
 * command that a client has runs only there. */
static bool
may_run(const TemplateRounds *self, const World *world, const Command *command)
{
    NodeId nodes = world->shared->scenario->node_count;

    for (unsigned i = 0; command->host <= nodes && i < self->count; i++) {
        if (self->commands[i].name == command->name &&
            self->commands[i].host > nodes) {
            return false;
        }
    }
    return self->stages[command->host] != GONE &&
           (self->chosen.host == 0 ||
            command->template == self->chosen.template);
}

/* Draws a command of one of the @kinds, on a host from @first to @last. */
static Command
choose(const TemplateRounds *self, const World *world, unsigned kinds,
       NodeId first, NodeId last)
{
    Command best = {0};
    uint64_t best_rank = 0;

    for (const Command *one = self->commands;
         one < self->commands + self->count; one++) {
        uint64_t rank = streams_key(self->draw, "template", one->name,
                                    (uint64_t)one->host << 8 | (uint8_t)kinds);

        if ((BIT(one->kind) & kinds) && one->host >= first &&
            one->host <= last && rank >= best_rank &&
            may_run(self, world, one)) {
            best = *one;
            best_rank = rank;
        }
    }
    return best;
}

/* Returns the kinds that host @id has and may run in MAILBOX_ROUND_DRIVE. A
 * serial or singleton driver excludes those of other hosts. */
static unsigned
driving_kinds(const TemplateRounds *self, const World *world, NodeId id,
              SimTime now)
{
    Command lead = self->leads[MAILBOX_ROUND_DRIVE];
    unsigned kinds = BIT(MAILBOX_ANYTIME);

    if (lead.kind == MAILBOX_PARALLEL) {
        kinds |= BIT(MAILBOX_PARALLEL);
    } else if (lead.host == id && lead.kind == MAILBOX_SERIAL) {
        kinds |= BIT(MAILBOX_PARALLEL) | BIT(MAILBOX_SERIAL);
    } else if (lead.host == id && now == self->round_at) {
        kinds |= BIT(MAILBOX_SINGLETON);
    }
    for (unsigned kind = 0; kind < MAILBOX_COMMAND_KINDS; kind++) {
        if (choose(self, world, BIT(kind), id, id).host == 0) {
            kinds &= ~BIT(kind);
        }
    }
    /* Otherwise a node that keeps restarting would drive for ever. */
    return now - self->round_at < SCENARIO_BURSTS_STOP ? kinds : 0;
}

static bool
has_only_first(const TemplateRounds *self, const World *world)
{
    return choose(self, world, ~BIT(MAILBOX_FIRST), 1, NODE_ID_MAX).host == 0;
}

static void
order(TemplateRounds *self, World *world, NodeId id, SimTime now)
{
    unsigned kinds = 0;

    g_assert(self->stages[id] == WAITS);
    if (self->round == MAILBOX_ROUND_END) {
        kinds = has_only_first(self, world) ? BIT(MAILBOX_FIRST) : 0;
    } else if (self->round == MAILBOX_ROUND_DRIVE) {
        kinds = driving_kinds(self, world, id, now);
        if (kinds == 0 &&
            (self->leads[self->round].host != 0 || now > self->round_at)) {
            self->stages[id] = GATHERED;
            return;
        }
        kinds |=
            BIT(self->leads[MAILBOX_ROUND_LAST].kind) & BIT(MAILBOX_EVENTUALLY);
    } else if (self->leads[self->round].host == id) {
        kinds = BIT(self->leads[self->round].kind);
    }
    self->stages[id] = WORKS;
    world_orders_answer(
        world, id, now + world_lookahead(world),
        mailbox_pack_order(
            MAILBOX_ORDER_ROUND,
            mailbox_pack_round(self->round, kinds, self->chosen.template)),
        now);
}

/* Begins when a client has started. Without clients, all nodes must have. */
static void
begin(TemplateRounds *self, const World *world)
{
    const Scenario *scenario = world->shared->scenario;
    bool missing = false;

    for (NodeId id = 1; id <= world->shared->host_count; id++) {
        const ScenarioCommand *command = scenario_command_of(scenario, id);

        missing |= command != NULL && command->like_docker &&
                   self->stages[id] == UNHEARD;
        self->begun |= id > scenario->node_count && self->stages[id] != UNHEARD;
    }
    self->begun |= !missing;
    if (self->begun &&
        choose(self, world, ~0u, 1, scenario->node_count).host == 0) {
        self->round = MAILBOX_ROUND_END;
    } else if (self->begun) {
        self->chosen = choose(self, world, ~0u, 1, NODE_ID_MAX);
        self->leads[MAILBOX_ROUND_FIRST] =
            choose(self, world, BIT(MAILBOX_FIRST), 1, NODE_ID_MAX);
    }
}

/* Returns true if the next round has begun. */
static bool
advance(TemplateRounds *self, const World *world, SimTime now)
{
    Command last = self->leads[MAILBOX_ROUND_LAST];
    size_t size = world->shared->host_count + 1;

    if (self->round == MAILBOX_ROUND_END ||
        memchr(self->stages, WORKS, size) != NULL ||
        self->stages[self->leads[self->round].host] == AWAY) {
        return false;
    }
    self->round++;
    self->round_at = now;
    if (self->round == MAILBOX_ROUND_DRIVE) {
        self->leads[self->round] = choose(self, world, DRIVERS, 1, NODE_ID_MAX);
        self->leads[MAILBOX_ROUND_LAST] =
            choose(self, world, BIT(MAILBOX_EVENTUALLY) | BIT(MAILBOX_FINALLY),
                   1, NODE_ID_MAX);
    }
    /* A finally_ command may count on the ends of all other commands. */
    if (has_only_first(self, world) ||
        (self->round == MAILBOX_ROUND_LAST &&
         (last.host == 0 ||
          (last.kind == MAILBOX_FINALLY && self->interrupted)))) {
        self->round = MAILBOX_ROUND_END;
    }
    for (size_t id = 1; id < size; id++) {
        if (self->stages[id] == GATHERED) {
            self->stages[id] = WAITS;
        }
    }
    return true;
}

static bool
leave(TemplateRounds *self, NodeId id, Stage stage)
{
    if (self->stages[id] == UNHEARD || self->stages[id] == GONE) {
        return false;
    }
    self->interrupted |= self->running[id] > 0;
    self->running[id] = 0;
    self->stages[id] = (uint8_t)stage;
    return true;
}

/* @is_new: the host has not named its commands before. */
static void
hear(TemplateRounds *self, NodeId id, const Effect *probe, bool is_new)
{
    uint64_t news = mailbox_fields(probe)->template.news,
             value = mailbox_fields(probe)->template.value;

    if (news == MAILBOX_TEMPLATE_WAITS) {
        self->stages[id] = WAITS;
    } else if (news == MAILBOX_TEMPLATE_PREPARED) {
        self->stages[id] = value != 0 ? GATHERED : GONE;
    } else if (news == MAILBOX_TEMPLATE_BEGINS) {
        self->running[id]++;
    } else if (news == MAILBOX_TEMPLATE_ENDED) {
        self->running[id]--;
    } else if (news == MAILBOX_TEMPLATE_HAS && is_new &&
               self->stages[id] == WAITS && self->count < COMMANDS_MAX) {
        Slice bytes = record_payload(probe);
        g_autofree char *name = g_strndup((const char *)bytes.data, bytes.size);

        self->commands[self->count++] =
            (Command){id, (uint32_t)(value >> 8), g_str_hash(name), value % 8};
    }
}

bool
template_rounds_observe(TemplateRounds *self, World *world,
                        const Record *record, bool complete)
{
    NodeId id = event_cell(record->event), last;
    SimTime now = event_at(record->event);
    bool changed = false, is_new = self->stages[id] == UNHEARD;

    for (unsigned i = 0; record->input != NULL && i < record->fx->count; i++) {
        const Effect *effect = &record->fx->items[i];
        uint32_t probe = effect->kind == EFFECT_PROBE ? effect->probe.id : 0;

        if (probe == MAILBOX_PROBE_TEMPLATE) {
            self->draw = dice_u64(&record->input->dice, 1);
            hear(self, id, effect, is_new);
            changed = true;
        } else if (probe == MAILBOX_PROBE_EXIT &&
                   mailbox_fields(effect)->exit.is_command) {
            changed |= leave(
                self, id,
                mailbox_fields(effect)->exit.end == MAILBOX_END_STAYS ? GONE
                                                                      : AWAY);
        }
    }
    for (unsigned i = 0; !record->plain_facts && i < record->fact_count; i++) {
        if (record->facts[i].kind == FACT_CRASH) {
            changed |= leave(self, record->facts[i].node, AWAY);
        }
    }
    if (changed && complete && !self->begun) {
        begin(self, world);
    }
    /* A client that starts after the last round schedules its own commands. */
    last = template_rounds_run(self) ? world->shared->host_count
                                     : world->shared->scenario->node_count;
    for (bool goes_on = changed && self->begun; goes_on;
         goes_on = advance(self, world, now)) {
        for (id = 1; id <= last; id++) {
            if (self->stages[id] == WAITS) {
                order(self, world, id, now);
            }
        }
    }
    return changed;
}

bool
template_rounds_run(const TemplateRounds *self)
{
    return self->begun && self->round != MAILBOX_ROUND_END;
}

/* Ordinary tests must meet faults even if no program reports the setup. */
bool
template_rounds_hold(const TemplateRounds *self, const Scenario *scenario)
{
    return self->begun ? self->round == MAILBOX_ROUND_FIRST
                       : self->count > 0 && scenario->client_group_count == 0;
}
