/* SPDX-License-Identifier: Apache-2.0 */
#include "nodes/connect/connect_options.h"

#include <stdio.h>

#include "nodes/quantity.h"

ConnectOptions connect_options;

/* GLib leaves the bytes of a "file name" as they are, in any locale. */
const GOptionEntry connect_options_entries[] = {
    {"connect", 0, 0, G_OPTION_ARG_FILENAME, &connect_options.servers,
     "unix:PATH, tcp:HOST:PORT or tls:HOST:PORT", "ADDR[,ADDR...]"},
    {"tls-ca", 0, 0, G_OPTION_ARG_FILENAME, &connect_options.tls_ca,
     "trust these authorities, not those of the system", "FILE"},
    {"tls-cert", 0, 0, G_OPTION_ARG_FILENAME, &connect_options.tls_certificate,
     "the certificate of this client", "FILE"},
    {"tls-key", 0, 0, G_OPTION_ARG_FILENAME, &connect_options.tls_key,
     "the key of that certificate", "FILE"},
    {"tls-name", 0, 0, G_OPTION_ARG_FILENAME, &connect_options.tls_name,
     "the name in the nodes' certificates, if not HOST", "NAME"},
    {0}};

void
connect_options_print_help(void)
{
    puts("\nConnection (defaults: $SEEDBED_CONNECT, $SEEDBED_TLS_CA and so on; "
         "see\nseedbed-connect(7)):");
    for (const GOptionEntry *at = connect_options_entries;
         at->long_name != NULL; at++) {
        printf("  --%s %-*s%s\n", at->long_name,
               23 - (int)strlen(at->long_name), at->arg_description,
               at->description);
    }
}

unsigned
connect_options_timeout_ms(const char *text, GError **error)
{
    char *end;
    uint64_t ns, ms = g_ascii_strtoull(text ?: "5000", &end, 10);

    if (*end != '\0') {
        ms = quantity_duration(text, &ns, NULL) ? ns / 1000000 : 0;
    }
    if (ms < 1 || ms > INT32_MAX) {
        g_autofree char *shown = g_strescape(text, NULL);

        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_BAD_VALUE,
                    "--timeout: found '%s', expected 1ms to 24d, such as 5s",
                    shown);
        return 0;
    }
    return (unsigned)ms;
}

/* An empty variable counts as unset. */
static void
complete(const char **option, const char *variable)
{
    const char *value = variable != NULL ? g_getenv(variable) : NULL;

    if (*option == NULL && value != NULL && value[0] != '\0') {
        *option = value;
    }
}

bool
connect_options_complete(const char *variable, GError **error)
{
    ConnectOptions *options = &connect_options;

    complete(&options->servers, variable);
    complete(&options->servers, "SEEDBED_CONNECT");
    if (options->servers == NULL || options->servers[0] == '\0') {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_FAILED,
                    "found no address, expected --connect ADDR[,ADDR...] or "
                    "the variable %s",
                    variable ?: "SEEDBED_CONNECT");
        return false;
    }
    /* Without a tls: address, options for TLS are a mistake. Variables are not.
     * A certificate on the command line has no use for the variable's key. */
    if (g_regex_match_simple("(^|,)\\s*tls:", options->servers, G_REGEX_RAW,
                             0)) {
        complete(&options->tls_key,
                 options->tls_certificate == NULL ? "SEEDBED_TLS_KEY" : NULL);
        complete(&options->tls_certificate, "SEEDBED_TLS_CERT");
        complete(&options->tls_ca, "SEEDBED_TLS_CA");
        complete(&options->tls_name, "SEEDBED_TLS_NAME");
    }
    return true;
}
