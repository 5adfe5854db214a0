/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by the files live_folders*.c. No other file includes it. */
#ifndef SEEDBED_LIVE_LOST_DATA_PRIVATE_H
#define SEEDBED_LIVE_LOST_DATA_PRIVATE_H

#include <string.h>

#include "nodes/live/identity/live_lost_data.h"
#include "nodes/live/identity/live_membership.h"

typedef struct Identity {
    uint8_t bytes[LIVE_IDENTITY_SIZE]; /* all 0: unknown */
} Identity;

typedef struct Peer {
    Identity identity;
    LiveStart start;
} Peer;

struct LiveFolders {
    char *directory;
    LiveMembership membership;
    bool unconfirmed;   /* the membership is not stored yet */
    bool needs_cluster; /* IDENTITY says that CLUSTER must exist */
    char *self_path;
    char *peers_path;
    char *peer_starts_path;
    unsigned node_count; /* peer lines at the start */
    unsigned capacity;
    NodeId largest; /* number in the file PEERS; 0: none */
    Identity self;
    LiveStarts starts;
    Peer *peers; /* [1..capacity] */
};

static const Identity unknown;

static inline bool
same(const Identity *left, const Identity *right)
{
    return memcmp(left, right, sizeof *left) == 0;
}

/* Fills @out with random bytes. */
void live_folders_draw(void *out, size_t size);
/* Notes in IDENTITY that later starts need the file CLUSTER. On an error,
 * returns false and sets @error. */
bool live_folders_need_cluster(LiveFolders *folders, GError **error);
/* Stores the membership, unless a peer has to confirm it first. On an error,
 * returns false and sets @error. */
bool live_folders_open_cluster(LiveFolders *folders, GError **error);

#endif
