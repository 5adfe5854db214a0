/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that the addresses with TLS have the files that they need. */
#include "nodes/live/config/live_config.h"

/* @file is the value of @key. */
static bool
require(const char *key, const char *file, const LiveAddress *addresses,
        unsigned count, GError **error)
{
    for (unsigned i = 0; i < count && file == NULL; i++) {
        if (addresses[i].tls) {
            g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                        "%s: missing, expected a PEM file for %s", key,
                        addresses[i].text);
            return false;
        }
    }
    return true;
}

bool
live_config_fits_tls(const LiveConfig *config, const LiveConfig *fresh,
                     GError **error)
{
    const LiveCertificates *files = &fresh->access.tls;
    bool good =
        require("tls.certificate", files->certificate, config->listen_clients,
                config->listen_client_count, error) &&
        require("tls.certificate", files->certificate, config->listen_http,
                config->listen_http_count, error) &&
        require("tls.ca", files->ca, config->listen_peers,
                config->listen_peer_count, error) &&
        require("tls.ca", files->ca, config->peers + 1, config->node_count,
                error);

    if (!good) {
        g_prefix_error(error, "%s: ", config->path);
        return false;
    }
    /* A reload must not lock everybody out. A start with such a file is
     * allowed, because the node's addresses without TLS work. */
    if (live_certificates_lack_root(files) &&
        !live_certificates_lack_root(&config->access.tls)) {
        g_autofree char *place = live_config_place(fresh, "tls.ca");

        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "%s: tls.ca: cannot use %s, expected a PEM file with the "
                    "certificate of a root authority",
                    place, files->ca);
        return false;
    }
    return true;
}

bool
live_config_load_tls(LiveConfig *config, GError **error)
{
    const char *key;

    if (!live_certificates_load(&config->access.tls, &key, error)) {
        g_autofree char *place = live_config_place(config, key);

        g_prefix_error(error, "%s: %s: ", place, key);
        return false;
    }
    return live_config_fits_tls(config, config, error);
}
