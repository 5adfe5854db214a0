/* SPDX-License-Identifier: Apache-2.0 */
/* load SERVER IP CONNECTIONS DEPTH BYTES OPERATIONS [PID]
 *
 * Writes values of BYTES to a server on port 46002 as fast as it answers, with
 * DEPTH requests open on each connection. It is the same program for a live and
 * a simulated server. It prints the operations a second after a warm-up. With
 * the server's PID it polls, ends after a second, and also prints the server's
 * CPU time of an operation in nanoseconds. */
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <time.h>
#include <unistd.h>

#define LINKS_MAX 256
#define DEPTH_MAX 16
#define VALUE_MAX 65536
#define ROOM      ((size_t)DEPTH_MAX * (VALUE_MAX + 256))

typedef enum Server { REDIS, NATS, ETCD, RAFT_KV, BROKER, SERVERS } Server;

typedef struct Link {
    int fd, id;
    unsigned asked, marks;
    size_t held; /* bytes of an answer that is not whole */
    char in[4096];
} Link;

static Server server;
static size_t size;
static char value[VALUE_MAX + 4], in[ROOM], out[ROOM];

static double
seconds(clockid_t clock)
{
    struct timespec now;

    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

/* These three write and read protobuf. */
static char *
put_varint(char *at, uint64_t number)
{
    for (; number > 127; number >>= 7) {
        *at++ = (char)(number | 128);
    }
    *at++ = (char)number;
    return at;
}

static char *
put_field(char *at, uint64_t field, uint64_t number, const char *bytes)
{
    at = put_varint(put_varint(at, field << 3 | (bytes ? 2 : 0)), number);
    return bytes ? mempcpy(at, bytes, number) : at;
}

static uint64_t
take_varint(char **at)
{
    uint64_t number = 0;

    for (unsigned shift = 0;; shift += 7) {
        number |= (uint64_t)(**at & 127) << shift;
        if ((*(*at)++ & 128) == 0) {
            return number;
        }
    }
}

static char *
end_frame(char *from, char *to)
{
    memcpy(from, &(uint32_t){htonl((uint32_t)(to - from - 4))}, 4);
    return to;
}

static char *
put_request(Link *link, char *at)
{
    char key[] = "k0000000", *from = at;

    link->asked++;
    for (unsigned i = 7, k = ((unsigned)link->id * 131 + link->asked) % 1000;
         k > 0; k /= 10) {
        key[i--] = (char)('0' + k % 10);
    }
    switch (server) {
    case REDIS:
        at += sprintf(at, "*3\r\n$3\r\nSET\r\n$8\r\n%s\r\n$%zu\r\n", key, size);
        return stpcpy(mempcpy(at, value, size), "\r\n");
    case NATS:
        at += sprintf(at, "PUB s%d %zu\r\n", link->id, size);
        return stpcpy(mempcpy(at, value, size - 1), "!\r\n");
    case ETCD:
        at += sprintf(at,
                      "POST /v3/kv/put HTTP/1.1\r\nHost: e\r\nContent-Length: "
                      "%zu\r\n\r\n{\"key\":\"%s\",\"value\":\"",
                      size / 3 * 4 + 29, key);
        return stpcpy(mempcpy(at, value, size / 3 * 4), "\"}");
    case RAFT_KV:
        at = put_field(put_field(at + 4, 1, link->asked, NULL), 2, 1, NULL);
        return end_frame(from,
                         put_field(put_field(at, 3, 8, key), 4, size, value));
    default:
        memcpy(value, &(uint32_t){(uint32_t)size}, 4);
        at = put_field(put_field(at + 4, 1, 5, NULL), 2, 1, NULL);
        at = put_field(put_field(at, 3, link->asked, NULL), 32, 1, "t");
        return end_frame(from, put_field(at, 34, size + 4, value));
    }
}

static void
send_all(const Link *link, const char *end)
{
    if (end > out && send(link->fd, out, (size_t)(end - out), 0) != end - out) {
        err(1, "send");
    }
}

static void
ask(Link *link, long count)
{
    char *at = out;

    while (count-- > 0) {
        at = put_request(link, at);
    }
    send_all(link, at);
}

/* Returns how many requests the frame from @at to @end confirms, or -1. */
static long
read_frame(char *at, const char *end)
{
    uint64_t fields[64] = {};

    while (at < end) {
        uint64_t tag = take_varint(&at);

        fields[tag >> 3 & 63] = take_varint(&at);
        at += (tag & 7) == 2 ? fields[tag >> 3 & 63] : 0;
    }
    if (fields[server == RAFT_KV ? 2 : 13] != 0) {
        return -1;
    }
    return server == RAFT_KV ? 1 : fields[1] == 6 ? (long)fields[2] : 0;
}

/* Reads once. Returns the number of answers, or -1 after a refusal. */
static long
receive(Link *link)
{
    ssize_t got = recv(link->fd, in + link->held, ROOM - link->held, 0);
    char *at = in, *end = in + link->held + got;
    unsigned each = server == ETCD ? 2 : 1;
    long count = 0;

    if (got <= 0 || (server == ETCD && memmem(in, (size_t)got, "error", 5))) {
        return -1;
    }
    if (server < RAFT_KV) { /* an answer has so many of a mark */
        for (; (at = memchr(at, "\n!}"[server], (size_t)(end - at))); at++) {
            link->marks++;
        }
        count = link->marks / each;
        link->marks %= each;
        return count;
    }
    memcpy(in, link->in, link->held);
    for (uint32_t length; end - at >= 4; at += 4 + ntohl(length)) {
        long confirmed;

        memcpy(&length, at, 4);
        if (end - at - 4 < ntohl(length)) {
            break;
        }
        if ((confirmed = read_frame(at + 4, at + 4 + ntohl(length))) < 0) {
            return -1;
        }
        count += confirmed;
    }
    link->held = (size_t)(end - at);
    memcpy(link->in, at, link->held);
    return count;
}

/* Returns true if the server has served a first request on a new @link. */
static bool
dial(Link *link, const char *ip, int id)
{
    struct sockaddr_in to = {AF_INET, htons(46002), {inet_addr(ip)}, {}};
    long count = 0;

    *link = (Link){.fd = socket(AF_INET, SOCK_STREAM, 0), .id = id};
    if (link->fd < 0) {
        err(1, "socket");
    }
    setsockopt(link->fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (connect(link->fd, (struct sockaddr *)&to, sizeof to) != 0) {
        count = -1;
    } else if (server == NATS) {
        count = receive(link);
        dprintf(link->fd, "CONNECT {\"verbose\":false}\r\nSUB s%d 1\r\n", id);
    } else if (server == BROKER) {
        char *at = put_field(out + 4, 1, 1, NULL);

        at = put_field(at, 19, (uint64_t)id + 1, NULL);
        send_all(link,
                 end_frame(out, put_field(at, 7, (uint64_t)id + 1, NULL)));
        count = receive(link);
    }
    ask(link, count == 0);
    while (count == 0) {
        count = receive(link);
    }
    return count > 0 || close(link->fd) != 0;
}

int
main(int argc, char **argv)
{
    static const char *const names[] = {"redis", "nats", "etcd", "raft-kv",
                                        "broker"};
    static Link links[LINKS_MAX];
    long numbers[5] = {}, done = 0,
         warm = 0; /* the arguments from CONNECTIONS on */
    int poller = epoll_create1(0), tries = 0;
    clockid_t cpu = CLOCK_MONOTONIC;
    double began, from = 0, used = 0, now;
    bool live = argc == 8;

    for (int i = 3; i < argc && i < 8; i++) {
        numbers[i - 3] = strtol(argv[i], NULL, 10);
    }
    while (argc >= 7 && server < SERVERS &&
           strcmp(names[server], argv[1]) != 0) {
        server++;
    }
    size = (size_t)numbers[2];
    if (argc < 7 || server == SERVERS || numbers[0] > LINKS_MAX ||
        numbers[1] > DEPTH_MAX || size < 4 || size > VALUE_MAX / 4 * 3 ||
        (live && clock_getcpuclockid((pid_t)numbers[4], &cpu) != 0)) {
        errx(2, "wrong arguments");
    }
    memset(value, 'x', sizeof value);
    for (int i = 0; i < numbers[0]; i++) {
        while (!dial(&links[i], argv[2], i)) {
            if (++tries > 500) {
                errx(1, "the server does not serve");
            }
            usleep(20'000);
        }
        epoll_ctl(poller, EPOLL_CTL_ADD, links[i].fd,
                  &(struct epoll_event){EPOLLIN, {.ptr = &links[i]}});
    }
    for (int i = 0; i < numbers[0]; i++) {
        ask(&links[i], numbers[1]);
    }
    began = now = seconds(CLOCK_MONOTONIC);
    while (done < numbers[3] && (!live || now < began + 1)) {
        struct epoll_event ready[LINKS_MAX];

        for (int i = 0, count = epoll_wait(poller, ready, LINKS_MAX, live - 1);
             i < count; i++) {
            long answers = receive(ready[i].data.ptr);

            if (answers < 0) {
                errx(1, "the server refuses a request");
            }
            done += answers;
            ask(ready[i].data.ptr, answers);
        }
        now = seconds(CLOCK_MONOTONIC);
        if (warm == 0 && (live ? now > began + 0.25 : done > numbers[3] / 4)) {
            warm = done;
            from = now;
            used = seconds(cpu);
        }
    }
    printf("result %.0f %.0f\n", (double)(done - warm) / (now - from),
           1e9 * (seconds(cpu) - used) / (double)(done - warm));
}
