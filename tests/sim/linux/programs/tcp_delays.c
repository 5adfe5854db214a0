/* SPDX-License-Identifier: Apache-2.0 */
/* What TCP holds back on request, and what it does with unwanted bytes. */
#include <linux/sockios.h>
#include <time.h>

#include "sockets.h"

static long
now_ms(void)
{
    struct timespec time;

    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * 1000 + time.tv_nsec / 1000000;
}

static int
dial(int listener)
{
    struct sockaddr_in address = name_of(listener);
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    return connect(fd, AT(address)) == 0 ? fd : -1;
}

static void
tuning(void)
{
    static const int names[] = {TCP_MAXSEG, TCP_LINGER2, TCP_WINDOW_CLAMP,
                                TCP_NOTSENT_LOWAT};
    static const int values[] = {0, -5, 87, 500, 32768};
    int listener = bound(SOCK_STREAM), client = bound(SOCK_STREAM), server;
    int unsent;

    for (size_t i = 0; i < 4 * 5; i++) {
        SHOW(set_option(client, SOL_TCP, names[i / 5], values[i % 5]));
        SHOW(option(client, SOL_TCP, names[i / 5]));
    }
    set_option(listener, SOL_TCP, TCP_MAXSEG, 9000);
    listen(listener, 5);
    client = dial(listener);
    server = accept(listener, NULL, NULL);
    SHOW(option(client, SOL_TCP, TCP_MAXSEG));
    set_option(client, SOL_TCP, TCP_LINGER2, -1);
    close(client);
    SHOW(events(server, POLLERR) & (POLLERR | POLLHUP));
    SHOW(option(server, SOL_SOCKET, SO_ERROR));

    client = dial(listener);
    set_option(client, SOL_TCP, TCP_NOTSENT_LOWAT, 4096);
    fill(client);
    ioctl(client, SIOCOUTQNSD, &unsent);
    SHOW(unsent < 100000);
}

int
main(void)
{
    int listener = bound(SOCK_STREAM), client, server, queued;
    struct sockaddr_in address,
        any_port = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    long began;

    signal(SIGPIPE, SIG_IGN);
    tuning();
    listen(listener, 5);
    SHOW(set_option(listener, SOL_TCP, TCP_DEFER_ACCEPT, 60));
    dial(listener);
    SHOW(events(listener, 0));
    client = dial(listener);
    setsockopt(client, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0},
               sizeof(struct linger));
    close(client);
    SHOW(poll(&(struct pollfd){listener, POLLIN, 0}, 1, 20));
    client = dial(listener);
    SHOW(write(client, "a", 1));
    server = accept(listener, NULL, NULL);
    SHOW(read(server, buffer, 9));

    began = now_ms();
    SHOW(set_option(server, SOL_TCP, TCP_CORK, 1));
    SHOW(write(server, "bc", 2));
    SHOW(ioctl(server, SIOCOUTQ, &queued) ?: queued);
    SHOW(read(client, buffer, 9));
    SHOW(now_ms() - began > 150);
    SHOW(write(server, "def", 3));
    SHOW(shutdown(server, SHUT_RDWR));
    SHOW(drain(client));

    SHOW(write(client, "g", 1));
    SHOW(events(client, POLLERR));
    SHOW(write(client, "h", 1));
    SHOW(read(server, buffer, 9));

    began = now_ms();
    listen(listener = bound(SOCK_STREAM), 5);
    set_option(listener, SOL_TCP, TCP_DEFER_ACCEPT, 1);
    client = dial(listener);
    server = accept(listener, NULL, NULL);
    SHOW(now_ms() - began > 900);
    SHOW(send(client, "ij", 2, MSG_MORE));
    close(client);
    SHOW(drain(server));

    address = name_of(listener);
    client = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(set_option(client, SOL_IP, IP_BIND_ADDRESS_NO_PORT, 1));
    SHOW(bind(client, AT(any_port)));
    SHOW(name_of(client).sin_port);
    SHOW(sendto(client, "kl", 2, MSG_FASTOPEN, AT(address)));
    SHOW(name_of(client).sin_port != 0);
    SHOW(read(accept(listener, NULL, NULL), buffer, 9));
    SHOW(sendto(client, "kl", 2, MSG_FASTOPEN, AT(address)));
    return 0;
}
