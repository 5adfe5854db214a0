/* SPDX-License-Identifier: Apache-2.0 */
/* Tells systemd about the state of the node, with the datagrams of
 * sd_notify(3). Without NOTIFY_SOCKET, nothing is sent. */
#ifndef SEEDBED_LIVE_NOTIFY_H
#define SEEDBED_LIVE_NOTIFY_H

#include <sys/un.h>
#include <uv.h>

typedef struct LiveNotify {
    int fd; /* or -1 */
    struct sockaddr_un address;
    socklen_t address_size;
    uv_timer_t watchdog;
} LiveNotify;

/* Takes the variables of systemd out of the environment, so call it before any
 * thread starts. While @loop runs, it feeds the watchdog. */
void live_notify_open(LiveNotify *notify, uv_loop_t *loop);
void live_notify_close(LiveNotify *notify);
/* Sends @state, such as "READY=1". Waits for up to a second. */
void live_notify_send(const LiveNotify *notify, const char *state);
/* Says that a reload begins. "READY=1" ends it. */
void live_notify_reloading(const LiveNotify *notify);

#endif
