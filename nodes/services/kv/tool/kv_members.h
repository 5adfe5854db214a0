/* SPDX-License-Identifier: Apache-2.0 */
/* The commands of seedbed-kv that show and change the members of a cluster. */
#ifndef SEEDBED_KV_MEMBERS_H
#define SEEDBED_KV_MEMBERS_H

#include "nodes/services/kv/tool/kv_client.h"

/* Returns true if @verb is one of these commands. */
bool kv_members_knows(const char *verb);
/* Carries out the command @words with @client. Waits until a change is
 * complete. Prints the result, or an error. Returns true if @words are a valid
 * command; then its outcome is in @outcome. */
bool kv_members_run(KvClient *client, char **words, bool force, bool json,
                    unsigned timeout_ms, KvOutcome *outcome);

#endif
