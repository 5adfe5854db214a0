/* SPDX-License-Identifier: Apache-2.0 */
/* The roster: a node is online until its last heartbeat runs out. The leader
 * notices that, and makes nodes that are online voters. */
#include "nodes/hash.h"
#include "team.h"

#define LIFETIME_MAX (3600 * SIM_S)

/* Both are indexed by the node. */
typedef struct Lineup {
    SimTime heard[TEAM_NODES + 1];    /* its last heartbeat */
    SimTime lifetime[TEAM_NODES + 1]; /* of that; 0: it is offline */
} Lineup;

static void *
make(void)
{
    return g_new0(Lineup, 1);
}

bool
team_online(const void *state, uint64_t node)
{
    const Lineup *roster = state;

    return node <= TEAM_NODES && roster->lifetime[node] != 0;
}

/* Returns one digit for each node that is online. */
static Bytes *
list(const Lineup *roster)
{
    char digits[TEAM_NODES + 1] = "";

    for (NodeId node = 1; node <= TEAM_NODES; node++) {
        if (team_online(roster, node)) {
            digits[strlen(digits)] = (char)('0' + node);
        }
    }
    return team_text("online [%s]", digits);
}

static void
apply(void *state, const ServiceCommand *command, ServiceReply *reply)
{
    Lineup *roster = state;
    TeamRequest request = team_unpack(command->request);
    NodeId node = request.who <= TEAM_NODES ? (NodeId)request.who : 0;
    bool online = team_online(roster, node);

    if (request.verb == TEAM_READ) {
        reply->value = slice_bytes(list(roster));
    } else if (request.verb == TEAM_BEAT && node != 0 && request.value > 0 &&
               request.value <= LIFETIME_MAX) {
        roster->heard[node] = command->time;
        roster->lifetime[node] = request.value;
        reply->event = online ? NULL : team_text("%u is online", node);
    } else if (request.verb != TEAM_EXPIRE) {
        reply->status = SERVICE_INVALID;
    } else if (online &&
               command->time >= roster->heard[node] + roster->lifetime[node]) {
        /* No heartbeat has come between the step and this command. */
        roster->lifetime[node] = 0;
        reply->event = team_text("%u is offline", node);
    }
}

static SimTime
step(const void *state, ServiceLead *lead)
{
    const Lineup *roster = state;
    SimTime next = SIM_NEVER;

    for (NodeId node = 1; node <= TEAM_NODES; node++) {
        SimTime due =
            MAX(roster->heard[node], lead->since) + roster->lifetime[node];

        if (!team_online(roster, node)) {
            continue;
        }
        if (lead->time >= due) {
            team_propose(lead, TEAM_EXPIRE, node);
        } else {
            service_lead_member(lead, node, SERVICE_VOTER);
            next = MIN(next, due);
        }
    }
    return next;
}

/* A clock was ahead. Each heartbeat keeps the time that it has left. */
static void
rewind_heartbeats(void *state, SimTime from, SimTime to)
{
    Lineup *roster = state;

    for (NodeId node = 1; node <= TEAM_NODES; node++) {
        roster->heard[node] -= MIN(roster->heard[node], from - to);
    }
}

static uint64_t
digest(void *state)
{
    const Lineup *roster = state;

    return hash_words(roster->heard, TEAM_NODES + 1,
                      hash_words(roster->lifetime, TEAM_NODES + 1, 0));
}

static void *
freeze(void *state)
{
    const Lineup *roster = state;
    GByteArray *picture = g_byte_array_new();

    for (NodeId node = 1; node <= TEAM_NODES; node++) {
        service_words_put(picture, roster->heard[node]);
        service_words_put(picture, roster->lifetime[node]);
    }
    return picture;
}

static bool
restore(void *state, Slice bytes)
{
    Lineup *roster = state;

    for (NodeId node = 1; node <= TEAM_NODES; node++) {
        if (!service_words_take(&bytes, &roster->heard[node]) ||
            !service_words_take(&bytes, &roster->lifetime[node])) {
            return false;
        }
    }
    return bytes.size == 0;
}

const Service team_roster = {
    .name = "roster",
    .number = TEAM_ROSTER,
    .channel = TEAM_ROSTER,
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
    .rewind = rewind_heartbeats,
};
