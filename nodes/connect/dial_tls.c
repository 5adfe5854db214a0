/* SPDX-License-Identifier: Apache-2.0 */
/* TLS with OpenSSL. The server always has to prove its name. */
#include <errno.h>
#include <glib.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "nodes/connect/dial.h"

/* Returns OpenSSL's first error, and forgets all of them. */
static const char *
take_error(void)
{
    unsigned long code = ERR_peek_error();

    ERR_clear_error();
    return ERR_GET_LIB(code) == ERR_LIB_SYS
               ? g_strerror(ERR_GET_REASON(code))
               : ERR_reason_error_string(code) ?: "unknown error";
}

/* This function and the next one return false. */
static bool
refuse(GError **error, const char *what, const char *name, const char *expected)
{
    bool explains = expected != NULL && !ERR_SYSTEM_ERROR(ERR_peek_error());

    g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL, "%s%s: %s%s%s", what,
                name, take_error(), explains ? "; expected " : "",
                explains ? expected : "");
    return false;
}

static bool
fail(Dial *dial, const char *what)
{
    long verdict =
        dial->tls != NULL ? SSL_get_verify_result(dial->tls) : X509_V_OK;
    const char *why = take_error();

    if (verdict != X509_V_OK) {
        what = "cannot trust the server's certificate";
        why = X509_verify_cert_error_string(verdict);
    }
    g_snprintf(dial->error, sizeof dial->error, "%s: %s", what, why);
    dial->cause = EPROTO;
    return false;
}

/* OpenSSL's own writer would raise SIGPIPE. */
static int
write_quietly(BIO *bio, const char *data, int size)
{
    const Dial *dial = BIO_get_data(bio);
    ssize_t count = send(dial->fd, data, (size_t)size, MSG_NOSIGNAL);

    BIO_clear_retry_flags(bio);
    if (count < 0 && (errno == EAGAIN || errno == EINTR)) {
        BIO_set_retry_write(bio);
    }
    return (int)count;
}

static long
control(BIO *bio G_GNUC_UNUSED, int command, long number G_GNUC_UNUSED,
        void *pointer G_GNUC_UNUSED)
{
    return command == BIO_CTRL_FLUSH;
}

bool
dial_tls_init(DialServers *servers, const ConnectOptions *options,
              GError **error)
{
    const char *ca = options->tls_ca, *chain = options->tls_certificate;
    const char *key = options->tls_key ?: chain;
    SSL_CTX *context;

    ERR_clear_error();
    servers->context = context = SSL_CTX_new(TLS_client_method());
    servers->writer = BIO_meth_new(BIO_TYPE_SOURCE_SINK, "seedbed");
    if (context == NULL || servers->writer == NULL) {
        return refuse(error, "cannot set up TLS", "", NULL);
    }
    /* An empty name would switch the check off. */
    if (options->tls_name != NULL && options->tls_name[0] != '\0') {
        servers->tls_name = g_strdup(options->tls_name);
    }
    BIO_meth_set_write(servers->writer, write_quietly);
    BIO_meth_set_ctrl(servers->writer, control);
    /* The system's configuration may demand more. */
    if (SSL_CTX_get_min_proto_version(context) < TLS1_2_VERSION) {
        SSL_CTX_set_min_proto_version(context, TLS1_2_VERSION);
    }
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    SSL_CTX_set_mode(context, SSL_MODE_ENABLE_PARTIAL_WRITE |
                                  SSL_MODE_ACCEPT_MOVING_WRITE_BUFFER);
    /* Packets have lengths, so a cut stream cannot pass for a whole one. */
    SSL_CTX_set_options(context,
                        SSL_OP_NO_RENEGOTIATION | SSL_OP_IGNORE_UNEXPECTED_EOF);
    /* Without a password, OpenSSL would ask for one on the terminal. */
    SSL_CTX_set_default_passwd_cb_userdata(context, "");
    if ((ca != NULL ? SSL_CTX_load_verify_locations(context, ca, NULL)
                    : SSL_CTX_set_default_verify_paths(context)) != 1) {
        return refuse(error, "cannot read the authorities of ",
                      ca ?: "the system", "a PEM file");
    }
    if (chain != NULL &&
        SSL_CTX_use_certificate_chain_file(context, chain) != 1) {
        return refuse(error, "cannot read the certificate ", chain,
                      "a PEM file");
    }
    if (key != NULL &&
        (SSL_CTX_use_PrivateKey_file(context, key, SSL_FILETYPE_PEM) != 1 ||
         SSL_CTX_check_private_key(context) != 1)) {
        return refuse(error, "cannot use the key in ", key,
                      "the key of the certificate as a PEM file (--tls-key)");
    }
    return true;
}

static bool
begin(Dial *dial)
{
    char *name = dial->servers->tls_name ?: dial->address.host;
    SSL *tls = dial->tls = SSL_new(dial->servers->context);
    BIO *writer = tls != NULL ? BIO_new(dial->servers->writer) : NULL;

    if (writer == NULL) {
        return false;
    }
    BIO_set_data(writer, dial);
    SSL_set0_wbio(tls, writer);
    SSL_set_hostflags(tls, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
    return SSL_set_rfd(tls, dial->fd) == 1 &&
           (X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(tls), name) == 1 ||
            (SSL_set1_host(tls, name) == 1 &&
             SSL_set_tlsext_host_name(tls, name) == 1));
}

/* Returns true if the call with this @result only has to be repeated. */
static bool
would_block(Dial *dial, int result)
{
    int number = errno;

    switch (SSL_get_error(dial->tls, result)) {
    case SSL_ERROR_WANT_WRITE:
        dial->wants_write = true;
        return true;
    case SSL_ERROR_WANT_READ:
        return true;
    case SSL_ERROR_ZERO_RETURN:
        return dial_fail(dial, 0);
    case SSL_ERROR_SYSCALL:
        return dial_fail(dial, number);
    default:
        return fail(dial, "TLS failed");
    }
}

bool
dial_tls_advance(Dial *dial)
{
    int result;

    if (dial->tls == NULL && !begin(dial)) {
        return fail(dial, "cannot set up TLS");
    }
    ERR_clear_error();
    result = SSL_connect(dial->tls);
    dial->established = result == 1;
    return result == 1 || would_block(dial, result);
}

bool
dial_tls_pending(const Dial *dial)
{
    return dial->tls != NULL && SSL_pending(dial->tls) > 0;
}

ssize_t
dial_tls_read(Dial *dial, uint8_t *out, size_t size)
{
    size_t done = 0, count;

    ERR_clear_error();
    dial->wants_write = false;
    while (done < size &&
           SSL_read_ex(dial->tls, out + done, size - done, &count) == 1) {
        done += count;
    }
    if (done < size && !would_block(dial, 0)) {
        /* The bytes come first. Then poll() reports the end. */
        shutdown(dial->fd, SHUT_RDWR);
        return done > 0 ? (ssize_t)done : -1;
    }
    return (ssize_t)done;
}

ssize_t
dial_tls_write(Dial *dial, Slice bytes)
{
    size_t done = 0, count;

    ERR_clear_error();
    while (done < bytes.size && SSL_write_ex(dial->tls, bytes.data + done,
                                             bytes.size - done, &count) == 1) {
        done += count;
    }
    return done == bytes.size || would_block(dial, 0) ? (ssize_t)done : -1;
}
