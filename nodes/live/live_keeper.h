/* SPDX-License-Identifier: Apache-2.0 */
/* A keeper is a process between a node and one of its children. It ends the
 * child's process group even if the node is paused or was killed.
 *
 * The node starts its own executable under the name LIVE_KEEPER_NAME, with all
 * signals blocked. Standard input is a file with the soft limit of open files
 * for the child, as a uint64_t, and then the arguments of the SPAWN, each
 * followed by a NUL. Each byte on the socket LIVE_KEEPER_FD is a signal for the
 * group. If that socket is closed, the group is killed. */
#ifndef SEEDBED_LIVE_KEEPER_H
#define SEEDBED_LIVE_KEEPER_H

#define LIVE_KEEPER_NAME       "seedbed-keeper"
#define LIVE_KEEPER_FD         3
#define LIVE_KEEPER_CANNOT_RUN 126
#define LIVE_KEEPER_NOT_FOUND  127

/* Runs the child. Returns its status, as effects_spawn() defines it. */
int live_keeper_main(void);
/* Returns the same for a @status of waitpid(). */
int live_keeper_status(int status);

#endif
