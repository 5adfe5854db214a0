/* SPDX-License-Identifier: Apache-2.0 */
/* The options and variables for addresses and TLS, which all tools share. The
 * manual is seedbed-connect(7). */
#ifndef SEEDBED_CONNECT_OPTIONS_H
#define SEEDBED_CONNECT_OPTIONS_H

#include <glib.h>
#include <stdbool.h>

/* A text is NULL if it is not given. */
typedef struct ConnectOptions {
    const char *servers; /* with commas between them */
    const char *tls_ca, *tls_certificate, *tls_key, *tls_name;
} ConnectOptions;

/* GLib writes the options of the process here. */
extern ConnectOptions connect_options;
#define CONNECT_OPTIONS_COUNT 5u
extern const GOptionEntry connect_options_entries[CONNECT_OPTIONS_COUNT + 1];

/* Prints their lines of --help. */
void connect_options_print_help(void);
/* Reads the @text of --timeout, which is a duration or a number of
 * milliseconds, or NULL for the default. Returns 0 and sets @error
 * if it is wrong. */
unsigned connect_options_timeout_ms(const char *text, GError **error);
/* Completes connect_options from the environment. The tool's own @variable,
 * which may be NULL, counts before SEEDBED_CONNECT. If there is no address,
 * returns false and sets @error. */
bool connect_options_complete(const char *variable, GError **error);

#endif
