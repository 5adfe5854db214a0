/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers which node of how many a data folder belongs to. If the peer lines
 * of a configuration are lost or added, the node would count another majority:
 * alone, it would answer old data and accept writes that the others never get.
 *
 * The file CLUSTER has lines `key value`:
 *
 *   self 1
 *   nodes 3
 *   founders 2     if they are not all nodes: it says who belonged to the
 *                  cluster before its log did, so it must never change
 *   cluster 4711   the identity of the cluster, once the program has stated it
 *   joins 4711     before that: the cluster that has begun to add this node
 *   recoveries 1   see live_recovery_origin.h
 *   word 815
 *   recovering 1   the last recovery is not finished
 *   excluded 2     the cluster has had this many recoveries, the last one
 *                  without this folder
 *
 * There may be more nodes later, as long as the founders stay the same. With an
 * identity, they do so without config.founders, and `nodes` grows.
 *
 * Folders of earlier versions get the file when a peer has accepted their
 * configuration, or with an identity. Other keys are
 * ignored, so that later versions can add some. A version that gives `nodes`
 * another meaning must leave it out; then this one refuses. */
#ifndef SEEDBED_LIVE_MEMBERSHIP_H
#define SEEDBED_LIVE_MEMBERSHIP_H

#include <glib.h>

#include "nodes/live/config/live_config.h"
#include "nodes/live/identity/live_recovery_origin.h"

typedef struct LiveMembership {
    NodeId self;
    unsigned node_count;
    unsigned founders; /* 0: not given */
    uint64_t cluster;  /* 0: no identity yet */
    LiveOrigin origin;
    bool recovering;
    uint64_t excluded;
} LiveMembership;

/* Compares @wanted, the values of a configuration, with the file of @directory,
 * and changes it to what the file should say from now on. @largest is the
 * largest number of a peer that the other files name; 0: none. Returns false
 * and sets @error if they do not fit (G_OPTION_ERROR), or if the file is
 * damaged. */
bool live_membership_check(const char *directory, LiveMembership *wanted,
                           NodeId largest, GError **error);
/* The same for the values and the folder of @config. Fills @membership. */
bool live_membership_of(const LiveConfig *config, LiveMembership *membership,
                        GError **error);
/* Returns true if @directory has the file. */
bool live_membership_known(const char *directory);
/* Writes the file. On an error, returns false and sets @error. */
bool live_membership_store(const char *directory,
                           const LiveMembership *membership, GError **error);

#endif
