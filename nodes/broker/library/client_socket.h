/* SPDX-License-Identifier: Apache-2.0 */
/* A client's socket, plain or with TLS. Only the lookup of a host name blocks,
 * and nothing raises SIGPIPE. */
#ifndef SEEDBED_CLIENT_SOCKET_H
#define SEEDBED_CLIENT_SOCKET_H

#include <netdb.h>
#include <openssl/ssl.h>

#include "nodes/bytes.h"
#include "nodes/broker/library/seedbed_client.h"

typedef enum DialKind { DIAL_UNIX, DIAL_TCP, DIAL_TLS } DialKind;

typedef struct DialAddress {
    DialKind kind;
    char text[272];
    char host[256]; /* or the path */
    char port[6];
} DialAddress;

typedef struct Dial {
    int fd;           /* or -1 */
    bool established; /* it can read and write */
    bool wants_write; /* the next step waits until `fd` is writable */
    char error[400];  /* why the last call failed */

    DialAddress address;
    bool connected;
    struct addrinfo *found;
    unsigned found_count, tried;
    unsigned skipped; /* so that a silent address does not hide the others */
    SSL_CTX *context;
    BIO_METHOD *writer;
    char *tls_name;
    SSL *tls;
} Dial;

/* Returns false if @text is no address. */
bool dial_parse(const char *text, DialAddress *address);
/* Begins to connect. Call dial_advance() until `established`; it may change
 * `fd`. Both return false on failure, and then dial_close() must follow. */
bool dial_open(Dial *dial, const DialAddress *address);
bool dial_advance(Dial *dial);
/* Both return the number of bytes, 0 if they would block, and -1 if the
 * connection has ended. */
ssize_t dial_read(Dial *dial, uint8_t *out, size_t size);
ssize_t dial_write(Dial *dial, Slice bytes);
void dial_close(Dial *dial);
/* Sets `error` from errno's @number, where 0 is the end of the stream. Returns
 * false. */
bool dial_fail(Dial *dial, int number);

/* Reads the files of @options. Returns false on failure. */
bool dial_tls_init(Dial *dial, const SeedbedOptions *options);
void dial_tls_clear(Dial *dial);
/* Returns true if bytes can be read that poll() does not show. */
bool dial_tls_pending(const Dial *dial);
/* The parts of the functions above for a TLS address. */
bool dial_tls_advance(Dial *dial);
ssize_t dial_tls_read(Dial *dial, uint8_t *out, size_t size);
ssize_t dial_tls_write(Dial *dial, Slice bytes);

#endif
