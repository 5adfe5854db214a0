/* SPDX-License-Identifier: Apache-2.0 */
/* Publishes a message over TLS to the servers in its argument while it exits.
 * Like many programs, it also uses OpenSSL itself. */
#include <openssl/ssl.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes/broker/library/seedbed_client.h"

static SeedbedClient *client;

static void
say_goodbye(void)
{
    if (seedbed_producer_publish(client, "t", "bye", 3, NULL, 20000) !=
            SEEDBED_OK ||
        seedbed_client_close(client, 20000) != SEEDBED_OK) {
        _exit(2);
    }
}

int
main(int argc, char **argv)
{
    SeedbedOptions options = {.size = sizeof options,
                              .servers = argv[argc - 1],
                              .tls_ca = "ca.pem",
                              .tls_certificate = "client.pem",
                              .tls_key = "client.key"};

    atexit(say_goodbye);
    SSL_CTX_free(SSL_CTX_new(TLS_method()));
    return seedbed_producer_open(&client, &options, NULL) != SEEDBED_OK;
}
