/* SPDX-License-Identifier: Apache-2.0 */
/* Servers that a benchmark starts, measures and stops. They die with it. */
#ifndef SEEDBED_BENCH_SERVER_H
#define SEEDBED_BENCH_SERVER_H

#include <glib.h>
#include <stdbool.h>

typedef struct Server {
    GPid pid; /* 0: it does not run */
    char log[64];
} Server;

/* Removes @folder when this process has ended, in whatever way. NULL is
 * allowed. */
void server_remove_later(const char *folder);
/* Makes a new folder in the current one, and goes there. $TMPDIR would often
 * be in memory, where a sync costs nothing. It is removed at the end. */
void server_enter_folder(void);
/* Returns a TCP port of 127.0.0.1 that is free now. */
unsigned server_free_port(void);

/* Starts a command, whose words are split as a shell does. Its output goes to
 * the file @name.log. Returns NULL, or the reason of a failure, which the
 * caller frees. */
char *server_start(Server *server, const char *name, const char *format, ...)
    G_GNUC_PRINTF(3, 4);
/* Waits until @address accepts a connection. It is a port of 127.0.0.1, or the
 * path of a Unix socket. Returns NULL or a reason, as above. */
char *server_await(const Server *server, const char *address);
/* Ends @server if it runs, and waits for that. */
void server_stop(Server *server);

/* Return the CPU time of all its threads so far, and its resident memory. */
double server_cpu_seconds(const Server *server);
double server_memory_bytes(const Server *server);
/* Returns the CPU time of all child processes that have been waited for. */
double server_children_cpu_seconds(void);

#endif
