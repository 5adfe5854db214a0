/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of seedbed-cluster. Each returns the exit code. */
#ifndef SEEDBED_STEWARD_H
#define SEEDBED_STEWARD_H

#include "nodes/cluster/roster.h"
#include "nodes/kv_tool/kv_client.h"

enum {
    STEWARD_OK = 0,
    STEWARD_REFUSED = 1,
    STEWARD_UNKNOWN = 2,     /* it may or may not have happened */
    STEWARD_UNAVAILABLE = 3, /* it did not happen: no leader in time */
    STEWARD_USAGE = 254,
};

typedef struct Steward {
    KvClient *client;
    gboolean json;
    /* For watch. */
    char *name;            /* or NULL */
    uint64_t after, count; /* 0: not given */
} Steward;

int steward_members(const Steward *steward);
int steward_change(const Steward *steward, RosterVerb verb, NodeId node);
int steward_watch(const Steward *steward);

/* Asks the leader. Returns the value of @answer, which is valid until the next
 * question. */
Slice steward_ask(const Steward *steward, RosterRequest request,
                  KvAnswer *answer);
/* Reports an @answer that is not KV_OK. Returns the exit code. */
int steward_fail(const Steward *steward, const char *command,
                 const KvAnswer *answer);

#endif
