/* SPDX-License-Identifier: Apache-2.0 */
/* The socket for systemd, and its watchdog. */
#include "nodes/live/live_notify.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "nodes/live/util/live_log.h"

static void
send_state(const LiveNotify *notify, const char *state, int flags)
{
    while (notify->fd >= 0 && sendto(notify->fd, state, strlen(state), flags,
                                     (const struct sockaddr *)&notify->address,
                                     notify->address_size) < 0) {
        if (errno != EINTR) {
            live_log_seldom("cannot send to NOTIFY_SOCKET: %s",
                            g_strerror(errno));
            return;
        }
    }
}

void
live_notify_send(const LiveNotify *notify, const char *state)
{
    send_state(notify, state, 0);
}

void
live_notify_reloading(const LiveNotify *notify)
{
    g_autofree char *state =
        g_strdup_printf("RELOADING=1\nMONOTONIC_USEC=%" G_GINT64_FORMAT,
                        g_get_monotonic_time());

    live_notify_send(notify, state);
}

static void
on_watchdog(uv_timer_t *timer)
{
    send_state(timer->data, "WATCHDOG=1", MSG_DONTWAIT);
}

static void
open_socket(LiveNotify *notify, const char *name)
{
    const struct timeval patience = {.tv_sec = 1};
    size_t size = strlen(name);

    if ((name[0] != '/' && name[0] != '@') ||
        size >= sizeof notify->address.sun_path) {
        live_log_warning("ignored NOTIFY_SOCKET: found '%s', expected /PATH or "
                         "@NAME of at most 107 bytes",
                         name);
        return;
    }
    notify->address.sun_family = AF_UNIX;
    memcpy(notify->address.sun_path, name, size);
    if (name[0] == '@') {
        notify->address.sun_path[0] = '\0';
    }
    notify->address_size =
        (socklen_t)(offsetof(struct sockaddr_un, sun_path) + size);
    notify->fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    if (notify->fd < 0) {
        live_log_warning("ignored NOTIFY_SOCKET: %s", g_strerror(errno));
        return;
    }
    setsockopt(notify->fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
}

/* Removes the variable @name. Returns its number, or 0 if it has none. */
static uint64_t
take_number(const char *name)
{
    const char *text = g_getenv(name);
    uint64_t number = 0;

    if (text != NULL &&
        !g_ascii_string_to_unsigned(text, 10, 0, UINT64_MAX, &number, NULL)) {
        live_log_warning("ignored %s: found '%s', expected a number", name,
                         text);
    }
    g_unsetenv(name);
    return number;
}

void
live_notify_open(LiveNotify *notify, uv_loop_t *loop)
{
    uint64_t limit_us = take_number("WATCHDOG_USEC");
    uint64_t watched = take_number("WATCHDOG_PID");
    const char *name = g_getenv("NOTIFY_SOCKET");

    *notify = (LiveNotify){.fd = -1};
    if (name != NULL && name[0] != '\0') {
        open_socket(notify, name);
    }
    g_unsetenv("NOTIFY_SOCKET");
    if (notify->fd >= 0 && limit_us > 0 &&
        (watched == 0 || watched == (uint64_t)getpid())) {
        uv_timer_init(loop, &notify->watchdog);
        notify->watchdog.data = notify;
        uv_timer_start(&notify->watchdog, on_watchdog, 0,
                       MAX(limit_us / 2000, 1));
    }
}

void
live_notify_close(LiveNotify *notify)
{
    if (notify->fd >= 0) {
        close(notify->fd);
    }
}
