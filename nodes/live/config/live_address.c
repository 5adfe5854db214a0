/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses as text and for the kernel. */
#include "nodes/live/config/live_address.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <netinet/in.h>
#include <stddef.h>
#include <string.h>
#include <sys/un.h>

static bool
parse_unix(LiveAddress *address, const char *path)
{
    struct sockaddr_un *un = (struct sockaddr_un *)&address->socket;
    size_t size = strlen(path);

    if (size == 0 || size >= sizeof un->sun_path) {
        return false;
    }
    un->sun_family = AF_UNIX;
    memcpy(un->sun_path, path, size + 1);
    address->size =
        (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size + 1);
    return true;
}

static bool
parse_tcp(LiveAddress *address, const char *text)
{
    g_autofree char *host = g_strdup(text);
    char *colon = strrchr(host, ':');
    struct sockaddr_in *ip4 = (struct sockaddr_in *)&address->socket;
    struct sockaddr_in6 *ip6 = (struct sockaddr_in6 *)&address->socket;
    uint64_t port;

    if (colon == NULL ||
        !g_ascii_string_to_unsigned(colon + 1, 10, 0, 65535, &port, NULL)) {
        return false;
    }
    *colon = '\0';
    if (inet_pton(AF_INET, host, &ip4->sin_addr) == 1) {
        ip4->sin_family = AF_INET;
        ip4->sin_port = htons((uint16_t)port);
        address->size = sizeof *ip4;
        return true;
    }

    size_t size = strlen(host);

    if (size < 2 || host[0] != '[' || host[size - 1] != ']') {
        return false;
    }
    host[size - 1] = '\0';
    if (inet_pton(AF_INET6, host + 1, &ip6->sin6_addr) != 1) {
        return false;
    }
    ip6->sin6_family = AF_INET6;
    ip6->sin6_port = htons((uint16_t)port);
    address->size = sizeof *ip6;
    return true;
}

bool
live_address_parse(LiveAddress *address, const char *text, GError **error)
{
    bool good = false;

    memset(address, 0, sizeof *address);
    address->tls = g_str_has_prefix(text, "tls:");
    if (strlen(text) < sizeof address->text) {
        if (g_str_has_prefix(text, "unix:")) {
            good = parse_unix(address, text + strlen("unix:"));
        } else if (address->tls || g_str_has_prefix(text, "tcp:")) {
            good = parse_tcp(address, text + strlen("tcp:"));
        }
    }
    if (!good) {
        memset(address, 0, sizeof *address);
        g_set_error(error, G_FILE_ERROR, G_FILE_ERROR_INVAL,
                    "found '%s', expected %s:HOST:PORT (numeric host) or "
                    "unix:PATH (at most 107 bytes)",
                    text, g_str_has_prefix(text, "tls:") ? "tls" : "tcp");
        return false;
    }
    g_strlcpy(address->text, text, sizeof address->text);
    return true;
}

void
live_address_of(LiveAddress *address, int fd, bool remote)
{
    struct sockaddr *socket = (struct sockaddr *)&address->socket;
    const struct sockaddr_un *un = (const void *)&address->socket;
    char host[64], port[8];

    *address = (LiveAddress){.text = "an unknown address",
                             .size = sizeof address->socket};
    if ((remote ? getpeername(fd, socket, &address->size)
                : getsockname(fd, socket, &address->size)) != 0) {
        return;
    }
    if (socket->sa_family == AF_UNIX) {
        g_snprintf(address->text, sizeof address->text, "unix:%s",
                   un->sun_path);
    } else if (getnameinfo(socket, address->size, host, sizeof host, port,
                           sizeof port, NI_NUMERICHOST | NI_NUMERICSERV) == 0) {
        g_snprintf(address->text, sizeof address->text,
                   socket->sa_family == AF_INET ? "tcp:%s:%s" : "tcp:[%s]:%s",
                   host, port);
    }
}

bool
live_address_any_port(const LiveAddress *address)
{
    const struct sockaddr *socket = (const struct sockaddr *)&address->socket;

    return (socket->sa_family == AF_INET &&
            ((const struct sockaddr_in *)(const void *)socket)->sin_port ==
                0) ||
           (socket->sa_family == AF_INET6 &&
            ((const struct sockaddr_in6 *)(const void *)socket)->sin6_port ==
                0);
}

/* Returns the text behind "tcp:" or "tls:". */
static const char *
host_of(const LiveAddress *address)
{
    return address->text + strlen("tcp:");
}

bool
live_address_is_local(const LiveAddress *address)
{
    const struct sockaddr_in6 *ip6 = (const void *)&address->socket;

    return address->socket.ss_family == AF_UNIX ||
           g_str_has_prefix(host_of(address), "127.") ||
           (address->socket.ss_family == AF_INET6 &&
            (IN6_IS_ADDR_LOOPBACK(&ip6->sin6_addr) ||
             (IN6_IS_ADDR_V4MAPPED(&ip6->sin6_addr) &&
              ip6->sin6_addr.s6_addr[12] == IN_LOOPBACKNET)));
}

static bool
is_any_host(const LiveAddress *address)
{
    const struct sockaddr_in6 *ip6 = (const void *)&address->socket;

    return g_str_has_prefix(host_of(address), "0.0.0.0:") ||
           (address->socket.ss_family == AF_INET6 &&
            IN6_IS_ADDR_UNSPECIFIED(&ip6->sin6_addr));
}

bool
live_address_for_others(LiveAddress *out, const LiveAddress *listener,
                        const LiveAddress *node)
{
    g_autofree char *text = NULL;

    if (live_address_any_port(listener) ||
        (live_address_is_local(listener) && !live_address_is_local(node))) {
        return false;
    }
    if (listener->socket.ss_family == AF_UNIX) {
        g_autofree char *path =
            g_canonicalize_filename(listener->text + strlen("unix:"), NULL);

        text = g_strconcat("unix:", path, NULL);
    } else if (!is_any_host(listener)) {
        text = g_strdup(listener->text);
    } else if (node->socket.ss_family != AF_UNIX && !is_any_host(node)) {
        text = g_strdup_printf("%s:%.*s%s", listener->tls ? "tls" : "tcp",
                               (int)(strrchr(node->text, ':') - host_of(node)),
                               host_of(node), strrchr(listener->text, ':'));
    }
    return text != NULL && strchr(text, '\n') == NULL &&
           live_address_parse(out, text, NULL);
}
