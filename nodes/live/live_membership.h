/* SPDX-License-Identifier: Apache-2.0 */
/* Remembers which node of how many a data folder belongs to. If the peer lines
 * of a configuration are lost or added, the node would count another majority:
 * alone, it would answer old data and accept writes that the others never get.
 *
 * The file CLUSTER has lines `key value`:
 *
 *   self 1
 *   nodes 3
 *   founders 2     if config.founders is set: it says who belonged to the
 *                  cluster before its log did, so it must never change
 *
 * It is written once. Folders of earlier versions get it at their next start.
 * Other keys are ignored, so that later versions can add some. A version that
 * gives `nodes` another meaning must leave it out; then this one refuses. */
#ifndef SEEDBED_LIVE_MEMBERSHIP_H
#define SEEDBED_LIVE_MEMBERSHIP_H

#include <glib.h>

#include "nodes/node.h"

/* Checks the file of @directory, if it exists. @largest is the largest number
 * of a peer that the other files name; 0: none. Returns false and sets @error
 * if the folder belongs to another node or to a cluster of another size
 * (G_OPTION_ERROR), or if the file is damaged. */
bool live_membership_check(const char *directory, NodeId self,
                           unsigned node_count, unsigned founders,
                           NodeId largest, GError **error);
/* Returns true if @directory has the file. */
bool live_membership_known(const char *directory);
/* Makes the file. On an error, returns false and sets @error. */
bool live_membership_store(const char *directory, NodeId self,
                           unsigned node_count, unsigned founders,
                           GError **error);

#endif
