/* SPDX-License-Identifier: Apache-2.0 */
/* Where a node listens: `tcp:HOST:PORT` or `tls:HOST:PORT` with a numeric host,
 * or `unix:PATH`. */
#ifndef SEEDBED_LIVE_ADDRESS_H
#define SEEDBED_LIVE_ADDRESS_H

#include <glib.h>
#include <stdbool.h>
#include <sys/socket.h>

typedef struct LiveAddress {
    char text[128]; /* as written; empty: none */
    struct sockaddr_storage socket;
    socklen_t size;
    bool tls;
} LiveAddress;

/* Parses @text. On an error, returns false and sets
 * @error. */
bool live_address_parse(LiveAddress *address, const char *text, GError **error);
/* Sets @address to that of the socket @fd, or of its other end if @remote. Its
 * text is for messages. */
void live_address_of(LiveAddress *address, int fd, bool remote);
/* Returns true for loopback and for Unix sockets. */
bool live_address_is_local(const LiveAddress *address);
/* Returns true if the port is 0: the system chooses one. */
bool live_address_any_port(const LiveAddress *address);
/* Sets @out to the address at which others reach @listener, on a node whose
 * peers reach it at @node. Returns false if there is none: a local address
 * would lead somewhere else on another machine. */
bool live_address_for_others(LiveAddress *out, const LiveAddress *listener,
                             const LiveAddress *node);

#endif
