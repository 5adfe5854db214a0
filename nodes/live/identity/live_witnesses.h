/* SPDX-License-Identifier: Apache-2.0 */
/* The file WITNESSES has the numbers of the members that are witnesses, one on
 * each line. The folder of a witness also names that node after its removal.
 * A change of the program cannot be undone, so it relies on this file and not
 * on a configuration that the operator has just edited. */
#ifndef SEEDBED_LIVE_WITNESSES_H
#define SEEDBED_LIVE_WITNESSES_H

#include "nodes/effects.h"
#include "nodes/live/config/live_config.h"

/* Updates @members from @probe. Writes the file only if @has_leader, because
 * then a majority agrees with @config. On an error, returns false and sets
 * @error. */
bool live_witnesses_note(NodeSet *members, const LiveConfig *config,
                         const Effect *probe, bool has_leader, GError **error);
/* Returns false and sets @error if the file names a witness (G_OPTION_ERROR) or
 * is damaged. */
bool live_witnesses_allow_change(const LiveConfig *config, GError **error);

#endif
