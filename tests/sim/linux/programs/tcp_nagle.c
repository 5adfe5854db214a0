/* SPDX-License-Identifier: Apache-2.0 */
/* Nagle's algorithm and delayed acknowledgements, over loopback. */
#include "sockets.h"

static int client, server;

/* Writes @count times @size bytes. Returns how many bytes the peer can read. */
static int
arrived(int from, int count, size_t size)
{
    while (count-- > 0) {
        if (write(from, buffer, size) < 0) {
            return -1;
        }
    }
    return unread(from == client ? server : client);
}

static long
take(int fd, size_t size)
{
    return recv(fd, buffer, size, MSG_WAITALL);
}

/* Returns true if bytes come for @fd within @ms. */
static int
comes(int fd, int ms)
{
    return poll(&(struct pollfd){fd, POLLIN, 0}, 1, ms);
}

static void
answer(void)
{
    arrived(server, 1, 1);
    take(client, 1);
}

static void
new_connection(void)
{
    int listener = bound(SOCK_STREAM);
    struct sockaddr_in address = name_of(listener);

    listen(listener, 1);
    client = socket(AF_INET, SOCK_STREAM, 0);
    if (connect(client, AT(address)) != 0) {
        _exit(1);
    }
    server = accept(listener, NULL, NULL);
}

/* Makes a connection whose server has answered at once. */
static void
ping_pong(void)
{
    new_connection();
    take(server, arrived(client, 1, 4));
    answer();
}

/* Likewise, and the client then holds 8 bytes back. */
static void
holding(void)
{
    ping_pong();
    take(server, arrived(client, 3, 4));
}

static void
when_bytes_wait(void)
{
    new_connection();
    SHOW(arrived(client, 10, 4));

    ping_pong();
    for (int i = 0; i < 3; i++) {
        SHOW(take(server, arrived(client, 1, 4)));
        answer();
    }
    SHOW(take(server, arrived(client, 3, 4)));
    SHOW(comes(server, 25));
    SHOW(comes(server, 50));
    SHOW(read(server, buffer, 99));
    /* The missed answer has ended the delays, and a late one begins none. */
    SHOW(take(server, arrived(client, 3, 4)));
    usleep(60000);
    answer();
    SHOW(take(server, arrived(client, 3, 4)));
    answer();
    SHOW(arrived(client, 3, 4));

    /* The acknowledgement leaves even if no byte waits for it. */
    ping_pong();
    SHOW(arrived(client, 1, 4));
    usleep(60000);
    SHOW(arrived(client, 2, 4));

    ping_pong();
    SHOW(arrived(client, 1, 5000));
    SHOW(arrived(client, 1, 5000));
    ping_pong();
    SHOW(arrived(client, 1, 4));
    SHOW(arrived(client, 1, 40000));
    ping_pong();
    SHOW(arrived(client, 1, 40000));
    SHOW(arrived(client, 1, 4));

    new_connection();
    set_option(server, SOL_TCP, TCP_QUICKACK, 0);
    SHOW(arrived(client, 2, 4));
    ping_pong();
    set_option(server, SOL_TCP, TCP_QUICKACK, 1);
    SHOW(arrived(client, 2, 4));
    ping_pong();
    set_option(client, SOL_TCP, TCP_NODELAY, 1);
    SHOW(arrived(client, 2, 4));
}

static void
what_ends_the_wait(void)
{
    holding();
    answer();
    SHOW(unread(server));
    holding();
    set_option(client, SOL_TCP, TCP_NODELAY, 1);
    SHOW(unread(server));
    holding();
    set_option(server, SOL_TCP, TCP_QUICKACK, 1);
    SHOW(unread(server));
    holding();
    shutdown(client, SHUT_WR);
    SHOW(unread(server));
    holding();
    close(client);
    SHOW(unread(server));
    holding();
    shutdown(server, SHUT_WR);
    SHOW(unread(server));
    holding();
    close(server);
    SHOW(events(client, 0) & POLLERR);
    holding();
    send(client, "u", 1, MSG_OOB);
    SHOW(unread(server));
}

static void
corks(void)
{
    holding();
    set_option(client, SOL_TCP, TCP_CORK, 1);
    set_option(client, SOL_TCP, TCP_CORK, 0);
    SHOW(unread(server));
    set_option(client, SOL_TCP, TCP_CORK, 1);
    answer();
    SHOW(comes(server, 100));
    set_option(client, SOL_TCP, TCP_CORK, 0);
    SHOW(unread(server));

    ping_pong();
    send(client, "head", 4, MSG_MORE);
    SHOW(take(server, arrived(client, 1, 4)));
    send(client, "more", 4, MSG_MORE);
    SHOW(comes(server, 100));
}

int
main(void)
{
    when_bytes_wait();
    what_ends_the_wait();
    corks();
    return 0;
}
