/* SPDX-License-Identifier: Apache-2.0 */
/* Connections to the broker without the client library, for clients that break
 * the rules. */
#ifndef SEEDBED_RAW_H
#define SEEDBED_RAW_H

#include "nodes/broker/broker_packet.h"

/* With this line, the broker also listens on a free TCP port. */
#define RAW_SETTINGS "listen.clients = tcp:127.0.0.1:0\n"

/* Returns that port, as the broker has logged it. */
uint16_t raw_port(void);
/* Connects to @port, or to the Unix socket if it is 0. Reads and writes block
 * for at most PATIENCE_MS. */
int raw_connect(uint16_t port);
/* Closes @fd. A TCP connection is reset. */
void raw_reset(int fd);

/* Appends @packet with its length. */
void raw_put(GByteArray *out, BrokerPacket packet);
/* Appends @count frames with messages of @size bytes. */
void raw_put_frames(GByteArray *out, unsigned count, unsigned size);
void raw_send(int fd, BrokerPacket packet);
/* Reads packets up to one of this @kind, which must come. Returns its
 * status. */
uint64_t raw_await(int fd, BrokerKind kind);
/* Takes the first packet off @bytes. Returns false if there is no whole one. A
 * malformed packet gets the kind 0. */
bool raw_next(Slice *bytes, BrokerPacket *packet);

#endif
