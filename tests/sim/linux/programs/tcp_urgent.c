/* SPDX-License-Identifier: Apache-2.0 */
/* Urgent bytes of TCP, out of band and inline. */
#include "sockets.h"

static int client, server;
static volatile int signals;

static void
count_signal(int number)
{
    signals += number == SIGURG;
}

static void
show_state(void)
{
    printf("events %x, unread %d, at mark %d, signals %d\n", events(server, 0),
           unread(server), sockatmark(server), signals);
}

static void
put(const char *text, int flags)
{
    send(client, text, strlen(text), flags);
    while (usleep(10000) != 0) {
    }
    show_state();
}

static void
get(int flags)
{
    memset(buffer, 0, 10);
    SHOW(recv(server, buffer, 9, flags | MSG_DONTWAIT));
    printf("got '%s'\n", buffer);
    show_state();
}

int
main(void)
{
    int listener = bound(SOCK_STREAM);
    struct sockaddr_in address = name_of(listener);

    listen(listener, 5);
    client = socket(AF_INET, SOCK_STREAM, 0);
    SHOW(connect(client, AT(address)));
    set_option(client, SOL_TCP, TCP_NODELAY, 1);
    server = accept(listener, NULL, NULL);
    signal(SIGURG, count_signal);
    for (int is_inline = 0; is_inline < 2; is_inline++) {
        SHOW(set_option(server, SOL_SOCKET, SO_OOBINLINE, is_inline));
        get(MSG_OOB);
        put("abC", MSG_OOB);
        put("de", 0);
        get(MSG_OOB | MSG_PEEK);
        get(MSG_WAITALL);
        get(MSG_OOB);
        get(MSG_OOB);
        get(MSG_PEEK);
        get(0);
        SHOW(fcntl(server, F_SETOWN, getpid()));
        put("F", MSG_OOB);
        get(0);
        get(MSG_OOB);
        put("G", MSG_OOB);
        put("hI", MSG_OOB);
        put("jK", MSG_OOB);
        get(0);
        get(0);
    }
    return 0;
}
