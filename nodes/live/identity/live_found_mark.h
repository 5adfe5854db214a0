/* SPDX-License-Identifier: Apache-2.0 */
/* The file FOUND: the operator's permission to found one cluster. It is in the
 * data folder, so a node that loses its folder loses the permission, too. */
#ifndef SEEDBED_LIVE_FOUND_MARK_H
#define SEEDBED_LIVE_FOUND_MARK_H

#include "nodes/live/config/live_config.h"

/* Marks the folder, even while its node runs. On an error, returns false and
 * sets @error: G_OPTION_ERROR if this node must not found a cluster. */
bool live_mark_set(const LiveConfig *config, GError **error);
/* Returns true if the node needs the mark and does not have it. */
bool live_mark_missing(const LiveConfig *config);
/* Removes the mark durably, or logs why it cannot. */
void live_mark_remove(const LiveConfig *config);
/* Returns true if @directory has a replicated log or a snapshot. */
bool live_mark_has_data(const char *directory);

#endif
