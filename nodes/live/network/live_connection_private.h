/* SPDX-License-Identifier: Apache-2.0 */
/* Shared by live_connection.c and live_connection_read.c. No other file
 * includes it. */
#ifndef SEEDBED_LIVE_CONNECTION_PRIVATE_H
#define SEEDBED_LIVE_CONNECTION_PRIVATE_H

#include "nodes/live/network/live_connection.h"

#define READ_BYTES (256u * 1024u)
/* A block also has room for the rest of the packet in which a read ends. */
#define BLOCK_BYTES (2u * READ_BYTES + 4096u)

/* These two tell the owner, unless the connection is leaving. */
void live_connection_established(LiveConnection *conn);
void live_connection_ended(LiveConnection *conn, LiveConnectionEnd end,
                           const char *why);
/* Makes the next live_connections_flush() visit @conn. */
void live_connection_list(LiveConnection *conn);
/* Starts or stops reading, as the state of @conn requires. */
void live_connection_update_reading(LiveConnection *conn);
/* Continues the TLS handshake, and gives the owner the bytes behind it. */
void live_connection_decrypt(LiveConnection *conn);
/* Ends @conn after a write failed with libuv's @status. Unless it is paused,
 * the owner first gets the bytes that have arrived. */
void live_connection_write_failed(LiveConnection *conn, int status);

#endif
