/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the members that run SWIM, and decodes their steps. */
#include "sim/protocols/membership/swim/swim_watch.h"

#include "nodes/membership/swim/swim_program.h"

const char *const swim_watch_kinds[] = {
    "",     "ping",   "ack",      "ping_request",
    "nack", "gossip", "exchange", "exchange_reply"};

typedef struct SwimWatch {
    Checks *checks;
    unsigned node_count;
    SwimWatchDraws draws;
    SwimWatchMember members[]; /* by node */
} SwimWatch;

static void
forget(const SwimWatch *watch, SwimWatchMember *member)
{
    for (NodeId name = 1; member->rows != NULL && name <= watch->node_count;
         name++) {
        g_free(member->rows[name].suspicion);
    }
    g_free(member->rows);
    g_free(member->followers);
    g_free(member->config);
    *member = (SwimWatchMember){0};
}

/* Returns true if the member begins with this record. */
static bool
begin(const SwimWatch *watch, SwimWatchMember *member)
{
    const uint64_t *values = checks_last_said(watch->checks, PROBE_VIEW_START);

    if (values == NULL || values[0] > watch->node_count ||
        values[1] > watch->node_count || member->config == NULL ||
        checks_last_said(watch->checks, PROBE_SWIM_HEALTH) == NULL ||
        !swim_settings_pick(&member->settings,
                            slice_of(member->config, strlen(member->config)))) {
        return false;
    }
    member->name = (NodeId)values[0];
    member->known = member->live = member->alive = (unsigned)values[1];
    member->joined = member->live > 0 || watch->node_count == 1;
    member->rows = g_new0(SwimWatchRow, watch->node_count + 1);
    member->followers = g_new0(uint16_t, watch->node_count + 1);
    for (unsigned name = 1; name <= member->live; name++) {
        member->rows[name].known = (SwimUpdate){.member = (uint16_t)name,
                                                .address = (uint16_t)name,
                                                .state = PROBE_VIEW_ALIVE};
    }
    return true;
}

G_GNUC_NO_INLINE static void
judge(SwimWatch *watch, NodeId id, const Record *record)
{
    const Input *input = record->input;
    SwimWatchMember *member = &watch->members[id];
    SwimUpdate room[SWIM_WIRE_UPDATES_MAX];
    SwimWatchStep step = {.checks = watch->checks,
                          .draws = &watch->draws,
                          .node_count = watch->node_count,
                          .self = id,
                          .member = member,
                          .input = input,
                          .fx = record->fx,
                          .begins = member->rows == NULL};

    if (record->death == NULL && member->alone &&
        input->kind != INPUT_MESSAGE && input->kind != INPUT_TIMER) {
        swim_watch_life(&step);
    }
    if (record->death != NULL || (step.begins && !begin(watch, member))) {
        return;
    }
    if (input->kind == INPUT_TIMER &&
        member_timer_channel(input->timer.id) == CHANNEL_MEMBERSHIP) {
        TimerId own = input->timer.id - member_timer(CHANNEL_MEMBERSHIP, 0);

        step.timer = (SwimTimer)(own % (1u << SWIM_TIMER_BITS));
        step.timer_number = own >> SWIM_TIMER_BITS;
    } else if (input->kind == INPUT_MESSAGE &&
               input->message.channel == CHANNEL_MEMBERSHIP) {
        step.from = link_peer(input->message.link);
        if (step.from > watch->node_count ||
            link_is_stream(input->message.link) ||
            !swim_wire_decode(input->message.bytes, watch->node_count,
                              &step.heard, room)) {
            step.heard = (SwimMessage){0};
        }
    }
    checks_read_fact(watch->checks);
    swim_watch_table(&step);
    swim_watch_own_row(&step);
    if (member->rows[member->name].known.state != PROBE_VIEW_ALIVE) {
        char *config = g_steal_pointer(&member->config);

        swim_watch_farewell(&step);
        forget(watch, member);
        member->config = config; /* it may begin again */
        return;
    }
    swim_watch_messages(&step);
    swim_watch_probes(&step);
    swim_watch_rounds(&step);
}

static void
observe(void *family, const Record *record)
{
    SwimWatch *watch = family;
    NodeId id = event_cell(record->event);

    if (record->input == NULL || id > watch->node_count) {
        return;
    }
    if (record->input->kind == INPUT_START) {
        forget(watch, &watch->members[id]);
        watch->members[id].config = g_strdup(record->config);
        watch->members[id].alone =
            record->config != NULL &&
            g_strcmp0(record->program, swim_program.name) == 0;
    }
    if (watch->members[id].rows != NULL || watch->members[id].alone ||
        (record->absent_probes & PROBE_BIT(SWIM_HEALTH)) == 0) {
        judge(watch, id, record);
    }
}

static void *
make(Checks *checks, void *shared)
{
    unsigned count = checks_node_count(checks);
    SwimWatch *watch =
        g_malloc0(sizeof(SwimWatch) + (count + 1) * sizeof(SwimWatchMember));

    (void)shared;
    watch->checks = checks;
    watch->node_count = count;
    return watch;
}

static void
destroy(void *family)
{
    SwimWatch *watch = family;

    for (NodeId id = 0; id <= watch->node_count; id++) {
        forget(watch, &watch->members[id]);
    }
    g_free(watch);
}

const CheckFamily swim_watch_family = {
    .name = "swim",
    .make = make,
    .observe = observe,
    .free = destroy,
};
