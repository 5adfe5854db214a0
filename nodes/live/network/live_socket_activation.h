/* SPDX-License-Identifier: Apache-2.0 */
/* Socket activation: a service manager listens, and passes its sockets as the
 * descriptors from 3 on. LISTEN_FDS is their number, and LISTEN_PID is the
 * process that they are for. */
#ifndef SEEDBED_LIVE_SOCKET_ACTIVATION_H
#define SEEDBED_LIVE_SOCKET_ACTIVATION_H

#include "nodes/live/config/live_address.h"

/* Sets @fds[i] to the passed socket with @addresses[i], or to -1. Child
 * processes inherit neither sockets nor variables. Returns false if a socket
 * does not listen on one of the addresses. Call it before any thread starts. */
bool live_activation_take(const LiveAddress *const *addresses, int *fds,
                          unsigned count, GError **error);

#endif
