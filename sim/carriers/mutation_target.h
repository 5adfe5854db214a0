/* SPDX-License-Identifier: Apache-2.0 */
/* Names the files, messages and timers that a mutation can change. A name is
 * the same for all nodes and seeds, and needs no quotes in a shell or in YAML.
 * The caller owns each result. */
#ifndef SEEDBED_MUTATION_TARGET_H
#define SEEDBED_MUTATION_TARGET_H

#include "nodes/effects.h"

/* Returns the last part of @path, with N for each number: "log-N". */
char *mutation_target_file(Slice path);
/* Returns the channel and kind of @message, which is all or one frame of the
 * bytes of @send: "raft/vote_request", "tcp/from-6379". */
char *mutation_target_message(const Effect *send, Slice message);
/* Returns "2", or "raft/2" for the timer of a protocol. */
char *mutation_target_timer(TimerId id);

#endif
