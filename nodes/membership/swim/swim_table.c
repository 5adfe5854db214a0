/* SPDX-License-Identifier: Apache-2.0 */
/* The table of members: which news wins, and what follows from it (SWIM
 * section 4.2). */
#include "nodes/membership/swim/swim_private.h"

/* The order of news about one member. Metadata decides last, because a member
 * that restarts can use an incarnation twice. The member refutes the old
 * metadata if that wins. */
static int
compare(const SwimUpdate *one, const SwimUpdate *other)
{
    if (one->incarnation != other->incarnation) {
        return one->incarnation > other->incarnation ? 1 : -1;
    }
    if (one->state != other->state) {
        return one->state > other->state ? 1 : -1;
    }
    if (BUG(SWIM_METADATA_KEPT)) {
        return 0;
    }
    return (one->metadata > other->metadata) -
           (one->metadata < other->metadata);
}

static bool
name_is_free(const Swim *swim, const SwimRow *row)
{
    SimTime after = swim->settings.reclaim_after;

    return row->known.state == PROBE_VIEW_LEFT ||
           (row->known.state == PROBE_VIEW_DEAD &&
            (BUG(SWIM_NAME_TAKEN_EARLY) ||
             (after != 0 && swim->input->now >= row->since + after)));
}

static bool
is_news(const Swim *swim, const SwimRow *row, const SwimUpdate *update)
{
    const SwimUpdate *known = &row->known;
    bool alive = update->state == PROBE_VIEW_ALIVE;

    if (known->state == PROBE_VIEW_UNKNOWN) {
        return alive || !BUG(SWIM_UNKNOWN_IGNORED);
    }
    if (update->address != known->address) {
        return alive && name_is_free(swim, row);
    }
    if (!swim->settings.rejoin &&
        !(swim_wire_is_live(known) && swim_wire_is_live(update))) {
        return swim_wire_is_live(known);
    }
    if (known->state == PROBE_VIEW_DEAD) {
        if (BUG(SWIM_DEATH_NOT_RENEWED) && !alive) {
            return false;
        }
        if ((BUG(SWIM_OLD_ALIVE) && alive) ||
            (BUG(SWIM_SUSPECT_REVIVES) &&
             update->state == PROBE_VIEW_SUSPECT)) {
            return update->incarnation >= known->incarnation;
        }
    }
    return compare(update, known) > 0;
}

static void
set_deadline(Swim *swim, const SwimRow *row)
{
    const SwimSuspicion *suspicion = row->suspicion;
    SimTime timeout = swim_limits_suspicion(&swim->settings, suspicion->live,
                                            suspicion->confirmations);
    uint64_t values[] = {row->known.member, suspicion->confirmations,
                         timeout / SIM_MS};

    effects_probe(swim->fx, PROBE_SWIM_SUSPICION, values, 3, slice_of(NULL, 0));
    swim_timer(swim, SWIM_TIMER_SUSPICION, row->known.member,
               row->since + timeout);
}

static void
store(Swim *swim, const SwimUpdate *update)
{
    SwimRow *row = &swim->rows[update->member];
    uint64_t values[] = {update->member,   update->address, update->incarnation,
                         update->metadata, update->accuser, update->state};

    g_assert(update->member != 0 && update->state != PROBE_VIEW_UNKNOWN);
    g_assert(update->member != swim->name ||
             update->state != PROBE_VIEW_SUSPECT);
    g_assert((row->suspicion != NULL) ==
             (row->known.state == PROBE_VIEW_SUSPECT));
    g_assert(swim->live > 0 || !swim_wire_is_live(&row->known));
    if (row->suspicion != NULL) {
        g_clear_pointer(&row->suspicion, g_free);
        if (!BUG(SWIM_SUSPICION_KEPT)) {
            swim_timer(swim, SWIM_TIMER_SUSPICION, update->member, SIM_NEVER);
        }
    }
    swim->live -= swim_wire_is_live(&row->known);
    swim->live += swim_wire_is_live(update);
    row->known = *update;
    row->since = swim->input->now;
    effects_probe(swim->fx, PROBE_VIEW, values, 6, slice_of(NULL, 0));
    if (update->state == PROBE_VIEW_SUSPECT) {
        row->suspicion = g_new0(SwimSuspicion, 1);
        row->suspicion->live = swim->live;
        if (!BUG(SWIM_OWN_CONFIRMATION)) {
            row->suspicion->accusers[0] = update->accuser;
        }
        set_deadline(swim, row);
    }
}

/* Returns true if @accuser is a new one, and shortens the suspicion (Lifeguard
 * section IV-B). */
static bool
confirm(Swim *swim, SwimRow *row, uint16_t accuser)
{
    SwimSuspicion *suspicion = row->suspicion;

    if (suspicion->confirmations >=
        swim_limits_confirmations(&swim->settings, suspicion->live)) {
        return false;
    }
    for (unsigned i = 0; i <= suspicion->confirmations; i++) {
        if (suspicion->accusers[i] == accuser) {
            return false;
        }
    }
    g_assert(suspicion->confirmations < SWIM_CONFIRMATIONS_MAX);
    suspicion->accusers[++suspicion->confirmations] = accuser;
    row->known.accuser = accuser;
    set_deadline(swim, row);
    return true;
}

static void
hear_of_itself(Swim *swim, const SwimUpdate *update)
{
    const SwimRow *row = &swim->rows[swim->name];
    uint32_t highest = MAX(update->incarnation, row->known.incarnation);

    if (update->address != swim->self ||
        !(is_news(swim, row, update) ||
          (BUG(SWIM_REFUTED_TWICE) && update->state != PROBE_VIEW_ALIVE))) {
        return;
    }
    if (!swim->settings.rejoin && !swim_wire_is_live(update)) {
        store(swim, update);
        return;
    }
    if (BUG(SWIM_REFUTATION_SMALL)) {
        highest = row->known.incarnation;
    }
    swim_table_announce(swim, PROBE_VIEW_ALIVE, highest + 1);
    swim_table_rate_health(swim, 1);
}

void
swim_table_merge(Swim *swim, const SwimUpdate *update, bool own)
{
    SwimRow *row = &swim->rows[update->member];

    if (update->member == swim->name) {
        hear_of_itself(swim, update);
    } else if (is_news(swim, row, update)) {
        store(swim, update);
        swim_gossip_spread(swim, update->member, own);
    } else if (row->suspicion != NULL &&
               (update->address == row->known.address ||
                BUG(SWIM_NAMESAKE_CONFIRMS)) &&
               compare(update, &row->known) == 0 &&
               confirm(swim, row, update->accuser)) {
        swim_gossip_spread(swim, update->member, own);
    }
}

void
swim_table_expire(Swim *swim, NodeId member)
{
    SwimUpdate death = swim->rows[member].known;

    death.state = PROBE_VIEW_DEAD;
    death.accuser = (uint16_t)swim->self;
    swim_table_merge(swim, &death, true);
}

void
swim_table_announce(Swim *swim, ProbeView state, uint32_t incarnation)
{
    store(swim, &(SwimUpdate){.member = (uint16_t)swim->name,
                              .address = (uint16_t)swim->self,
                              .incarnation = incarnation,
                              .metadata = (uint32_t)swim->settings.metadata,
                              .state = (uint16_t)state});
    if (!BUG(SWIM_REFUTATION_UNSENT)) {
        swim_gossip_spread(swim, swim->name, true);
    }
}

void
swim_table_begin(Swim *swim, unsigned known)
{
    uint64_t values[] = {swim->name, known, swim->settings.probe_period,
                         CHANNEL_MEMBERSHIP};

    effects_probe(swim->fx, PROBE_VIEW_START, values, 4, slice_of(NULL, 0));
    effects_probe(swim->fx, PROBE_SWIM_HEALTH, (uint64_t[]){0}, 1,
                  slice_of(NULL, 0));
    for (unsigned member = 1; member <= known; member++) {
        swim->rows[member].known = (SwimUpdate){.member = (uint16_t)member,
                                                .address = (uint16_t)member,
                                                .state = PROBE_VIEW_ALIVE};
    }
    swim->live = known;
    if (known == 0 || swim->settings.metadata != 0) {
        swim_table_announce(swim, PROBE_VIEW_ALIVE, 0);
    }
}

void
swim_table_rate_health(Swim *swim, int change)
{
    uint64_t health = (uint64_t)MAX((int)swim->health + change, 0);

    if (!BUG(SWIM_HEALTH_UNBOUNDED)) {
        health = MIN(health, swim->settings.health_max);
    }
    if (swim->settings.local_health && health != swim->health) {
        swim->health = (unsigned)health;
        effects_probe(swim->fx, PROBE_SWIM_HEALTH, &health, 1,
                      slice_of(NULL, 0));
    }
}
