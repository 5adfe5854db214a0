/* SPDX-License-Identifier: Apache-2.0 */
/* A disk and a network that belong to the test alone. They are in namespaces of
 * this process, and end with it. Make them before any thread starts. */
#ifndef SEEDBED_SANDBOX_H
#define SEEDBED_SANDBOX_H

#include <stdbool.h>
#include <stdint.h>

/* Host 0 is the test with its clients. Host n has the address SANDBOX_NET and
 * then 10 + n. */
#define SANDBOX_HOSTS 4u
#define SANDBOX_NET   "192.0.2."

/* Makes @folder, and mounts a tmpfs there. Returns false and sets errno if that
 * is not allowed. */
bool sandbox_mount(const char *folder, unsigned megabytes);
/* Lets the file @path take all space that is left. It must be on a tmpfs. */
void sandbox_fill(const char *path);

/* Makes the hosts, and a thread that passes packets between them. Returns false
 * and sets errno if that is not allowed. */
bool sandbox_wire(void);
/* New sockets and children of this thread belong to @host. */
void sandbox_enter(unsigned host);
/* Drops all packets from and to the hosts whose bits are set, and tells nobody.
 * Unlike a proxy that stops, this makes TCP retransmit and back off. */
void sandbox_cut(unsigned hosts);
/* Returns the number of packets that were dropped so far. */
unsigned sandbox_dropped(void);

#endif
