/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the databases of a run, and makes the commands that read them. */
#ifndef SEEDBED_STORE_CLIENT_H
#define SEEDBED_STORE_CLIENT_H

#include "sim/scenario/scenario.h"

typedef struct StoreClient {
    const char *protocol;
    unsigned port;                /* the usual one */
    const char *servers, *images; /* patterns for their names */
    /* Prints a line "begin", lines for store_rows_add(), and a line "end". */
    const char *script;
    unsigned attempts; /* the script's ways to log in, by $attempt from 0 */
    bool dumps;        /* the script prints input for mongo_archive_take() */
    const char *without_tls; /* advice that follows "switch TLS off" */
} StoreClient;

extern const StoreClient store_clients[4];

/* Returns the script of @client for @group, which the caller owns. Returns NULL
 * if neither the group's command nor the @exchanges show such a server. */
char *store_client_script(const StoreClient *client, const ScenarioGroup *group,
                          const GPtrArray *exchanges);

#endif
