/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the files when they are read, so that a reload can refuse them. */
#include "nodes/live/config/live_tls_context.h"

#include <openssl/err.h>
#include <openssl/ssl.h>

#include "nodes/live/util/live_log.h"

static bool
refuse(GError **error, const char *path, const char *expected)
{
    unsigned long code = ERR_peek_error();

    if (path == NULL) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "missing, expected %s", expected);
    } else if (ERR_SYSTEM_ERROR(code)) {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "cannot read %s: %s", path,
                    g_strerror(ERR_GET_REASON(code)));
    } else {
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "cannot use %s, expected %s", path,
                    ERR_GET_REASON(code) == SSL_R_EE_KEY_TOO_SMALL
                        ? "a certificate with a longer key"
                        : expected);
    }
    ERR_clear_error();
    return false;
}

static SSL_CTX *
new_context(void)
{
    static char no_password[] = "";
    SSL_CTX *context = SSL_CTX_new(TLS_method());

    g_assert(context != NULL);
    if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION) {
        SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    }
    /* No session is resumed, so each connection has its certificates
     * checked. */
    SSL_CTX_set_options(context, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_TICKET);
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(context, 0);
    SSL_CTX_set_mode(context, SSL_MODE_RELEASE_BUFFERS);
    /* Otherwise OpenSSL asks for a password at the terminal. */
    SSL_CTX_set_default_passwd_cb_userdata(context, no_password);
    return context;
}

bool
live_certificates_lack_root(const LiveCertificates *files)
{
    STACK_OF(X509) * all;
    bool found = false;

    if (files->ca == NULL) {
        return false;
    }
    all = X509_STORE_get1_all_certs(SSL_CTX_get_cert_store(files->context));
    for (int i = 0; i < sk_X509_num(all); i++) {
        X509 *one = sk_X509_value(all, i);

        found |= X509_self_signed(one, 0) == 1 || X509_trusted(one);
    }
    sk_X509_pop_free(all, X509_free);
    return !found;
}

bool
live_certificates_load(LiveCertificates *files, const char **key,
                       GError **error)
{
    SSL_CTX *context;
    const X509 *own;

    if (files->certificate == NULL && files->key == NULL && files->ca == NULL) {
        return true;
    }
    context = files->context = new_context();
    ERR_clear_error();
    *key = "tls.certificate";
    if (files->certificate == NULL ||
        SSL_CTX_use_certificate_chain_file(context, files->certificate) != 1) {
        return refuse(error, files->certificate,
                      "a PEM file with a certificate");
    }
    own = SSL_CTX_get0_certificate(context);
    if (X509_cmp_timeframe(NULL, X509_get0_notBefore(own),
                           X509_get0_notAfter(own)) != 0) {
        return refuse(error, files->certificate,
                      "a certificate whose dates include the present");
    }
    *key = "tls.key";
    if (files->key == NULL ||
        SSL_CTX_use_PrivateKey_file(context, files->key, SSL_FILETYPE_PEM) !=
            1 ||
        SSL_CTX_check_private_key(context) != 1) {
        return refuse(
            error, files->key,
            "a PEM file with the key of tls.certificate, without a password");
    }
    if (files->ca == NULL) {
        return true;
    }
    *key = "tls.ca";
    SSL_CTX_set_verify(context,
                       SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, NULL);
    return SSL_CTX_load_verify_file(context, files->ca) == 1 ||
           refuse(error, files->ca,
                  "a PEM file with the certificate of a root authority");
}

void
live_certificates_log(const LiveCertificates *files)
{
    char name[256] = "", until[32] = "";
    struct tm end = {0};
    const X509 *own;

    if (files->context == NULL) {
        return;
    }
    own = SSL_CTX_get0_certificate(files->context);
    X509_NAME_oneline(X509_get_subject_name(own), name, sizeof name);
    ASN1_TIME_to_tm(X509_get0_notAfter(own), &end);
    strftime(until, sizeof until, "%FT%TZ", &end);
    live_log("TLS uses the certificate %s, valid until %s; clients need %s "
             "certificate%s",
             name, until, files->ca != NULL ? "a" : "no",
             live_certificates_lack_root(files)
                 ? ", but all are refused: tls.ca has no root authority"
                 : "");
}

void
live_certificates_clear(LiveCertificates *files)
{
    g_free(files->certificate);
    g_free(files->key);
    g_free(files->ca);
    SSL_CTX_free(files->context);
}
