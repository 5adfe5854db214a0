/* SPDX-License-Identifier: Apache-2.0 */
/* The certificate, the key and the CA of a node, as a context of OpenSSL. */
#ifndef SEEDBED_LIVE_TLS_CONTEXT_H
#define SEEDBED_LIVE_TLS_CONTEXT_H

#include <glib.h>
#include <stdbool.h>

/* All zero without TLS. */
typedef struct LiveCertificates {
    char *certificate, *key, *ca; /* paths of PEM files, or NULL */
    struct ssl_ctx_st *context;
} LiveCertificates;

/* Reads the files, if there are any, and sets the context. On a mistake,
 * returns false and sets *@key to the configuration key that @error is
 * about. */
bool live_certificates_load(LiveCertificates *files, const char **key,
                            GError **error);
/* Returns true if no chain can end in the loaded tls.ca, so that the node
 * refuses every certificate. */
bool live_certificates_lack_root(const LiveCertificates *files);
/* Logs the name and the end of the certificate, if there is one. */
void live_certificates_log(const LiveCertificates *files);
/* Connections keep their own reference to the context. */
void live_certificates_clear(LiveCertificates *files);

#endif
