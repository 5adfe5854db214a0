/* SPDX-License-Identifier: Apache-2.0 */
/* The captain is a node that is online. The leader reads the roster and chooses
 * another one if necessary. The state is one word: the captain, or 0. */
#include "team.h"

static void *
make(void)
{
    return g_new0(uint64_t, 1);
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    uint64_t *captain = state;
    TeamRequest request = team_unpack(command->request);

    if (request.verb == TEAM_READ) {
        reply->value = slice_bytes(team_text("captain %u", (NodeId)*captain));
    } else if (request.verb == TEAM_CHOOSE) {
        /* Only step() changes the captain, and it never sees an old one. */
        g_assert(request.who != *captain);
        *captain = request.who;
        reply->event = team_text("captain %u", (NodeId)*captain);
    } else {
        reply->status = SERVICE_INVALID;
    }
}

static SimTime
step(const void *state, ServiceLead *lead)
{
    const uint64_t *captain = state;
    const void *roster = service_lead_state(lead, TEAM_ROSTER);
    NodeId node = TEAM_NODES;

    while (node > 0 && !team_online(roster, node)) {
        node--;
    }
    if (!team_online(roster, *captain) && node != *captain) {
        team_propose(lead, TEAM_CHOOSE, node);
    }
    return SIM_NEVER; /* it runs anyway when the roster changes */
}

static uint64_t
digest(void *state)
{
    return *(uint64_t *)state;
}

static void *
freeze(void *state)
{
    GByteArray *picture = g_byte_array_new();

    service_words_put(picture, *(uint64_t *)state);
    return picture;
}

static bool
restore(void *state, Slice bytes)
{
    return service_words_take(&bytes, state) && bytes.size == 0;
}

const Service team_captain = {
    .name = "captain",
    .number = TEAM_CAPTAIN,
    .channel = TEAM_CAPTAIN,
    .request_max = TEAM_REQUEST_MAX,
    .make = make,
    .free = g_free,
    .decode = team_decode,
    .apply = apply,
    .digest = digest,
    .freeze = freeze,
    .frozen_read = team_frozen_read,
    .frozen_free = team_frozen_free,
    .restore = restore,
    .lead = step,
    .rewind = service_rewind_nothing,
};
