/* SPDX-License-Identifier: Apache-2.0 */
/* An example of two services that share one log. The roster knows which nodes
 * are online and makes them voters. The captain service chooses one of them.
 *
 *     gcc -shared -fPIC -o team.so team*.c \
 *         $(pkg-config --cflags --libs seedbed-service)
 *     seedbed run team.yaml
 *
 * For a live node, write `program = ./team.so` into its configuration. */
#ifndef TEAM_H
#define TEAM_H

#include "nodes/service/service_lead.h"
#include "nodes/service/service_words.h"

#define TEAM_NODES       9u
#define TEAM_REQUEST_MAX 64u
/* The number of each service, which is also its channel. */
#define TEAM_ROSTER  SERVICE_OWN
#define TEAM_CAPTAIN (SERVICE_OWN + 1)

enum {
    TEAM_READ = 'r', /* the answer is the state as text */
    TEAM_NEXT = 'n', /* subscriber @who asks for the event after @value */
    TEAM_BEAT = 'b', /* roster: node @who is online for @value ns */
    /* Only the leader's steps propose these. */
    TEAM_EXPIRE = 'x', /* roster: node @who is offline */
    TEAM_CHOOSE = 'c', /* captain: it is node @who; 0: nobody */
};

/* On the wire, these are four little-endian words. */
typedef struct TeamRequest {
    uint64_t verb, id, who, value;
} TeamRequest;

extern const Service team_roster, team_captain;

/* Returns true if @node is online in the state of team_roster. */
bool team_online(const void *state, uint64_t node);

void team_pack(GByteArray *out, TeamRequest request);
/* Returns a request with the verb 0 if @bytes are malformed. */
TeamRequest team_unpack(Slice bytes);
void team_propose(ServiceLead *lead, uint64_t verb, uint64_t who);
/* Returns a value or an event, which the caller releases. */
Bytes *team_text(const char *format, ...) G_GNUC_PRINTF(1, 2);

/* Functions of both services. A picture is a small GByteArray. */
bool team_decode(Slice bytes, ServiceRequest *request);
size_t team_frozen_read(void *frozen, uint8_t *out, size_t size);
void team_frozen_free(void *frozen);

#endif
