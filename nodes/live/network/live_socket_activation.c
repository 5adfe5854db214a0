/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the purpose of each passed socket by its address. */
#include "nodes/live/network/live_socket_activation.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

#define FIRST_FD 3

static bool
has_option(int fd, int name, int wanted)
{
    int value;
    socklen_t size = sizeof value;

    return getsockopt(fd, SOL_SOCKET, name, &value, &size) == 0 &&
           value == wanted;
}

static bool
is_same(const LiveAddress *a, const LiveAddress *b)
{
    const struct sockaddr_un *a_un = (const void *)&a->socket;
    const struct sockaddr_un *b_un = (const void *)&b->socket;
    struct stat a_file, b_file;

    if (a->socket.ss_family != AF_UNIX || b->socket.ss_family != AF_UNIX) {
        return a->size == b->size &&
               memcmp(&a->socket, &b->socket, a->size) == 0;
    }
    /* One path may be relative, or lead through a link. */
    return stat(a_un->sun_path, &a_file) == 0 &&
           stat(b_un->sun_path, &b_file) == 0 &&
           a_file.st_dev == b_file.st_dev && a_file.st_ino == b_file.st_ino;
}

static bool
assign(int fd, const LiveAddress *const *addresses, int *fds, unsigned count,
       GError **error)
{
    LiveAddress bound;

    if (!has_option(fd, SO_ACCEPTCONN, 1) ||
        !has_option(fd, SO_TYPE, SOCK_STREAM)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_FAILED,
                    "LISTEN_FDS: descriptor %d is not a listening stream "
                    "socket; use ListenStream= and Accept=no",
                    fd);
        return false;
    }
    live_address_of(&bound, fd, false);
    for (unsigned i = 0; i < count; i++) {
        if (fds[i] < 0 && is_same(addresses[i], &bound)) {
            fcntl(fd, F_SETFD, FD_CLOEXEC);
            fds[i] = fd;
            return true;
        }
    }
    g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_FAILED,
                "LISTEN_FDS: found a socket on %s, expected an address of "
                "listen.clients, listen.http or listen.peers",
                bound.text);
    return false;
}

bool
live_activation_take(const LiveAddress *const *addresses, int *fds,
                     unsigned count, GError **error)
{
    g_autofree char *pid = g_strdup_printf("%d", getpid());
    const char *text = g_getenv("LISTEN_FDS");
    guint64 passed = 0;

    if (text != NULL && g_strcmp0(g_getenv("LISTEN_PID"), pid) == 0 &&
        !g_ascii_string_to_unsigned(text, 10, 0, G_MAXINT16, &passed, NULL)) {
        g_set_error(error, G_OPTION_ERROR, G_OPTION_ERROR_FAILED,
                    "LISTEN_FDS: found '%s', expected a number of sockets",
                    text);
        return false;
    }
    g_unsetenv("LISTEN_PID");
    g_unsetenv("LISTEN_FDS");
    g_unsetenv("LISTEN_FDNAMES");
    for (unsigned i = 0; i < count; i++) {
        fds[i] = -1;
    }
    for (int fd = FIRST_FD; fd < FIRST_FD + (int)passed; fd++) {
        if (!assign(fd, addresses, fds, count, error)) {
            return false;
        }
    }
    return true;
}
