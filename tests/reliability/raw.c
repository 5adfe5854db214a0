/* SPDX-License-Identifier: Apache-2.0 */
/* Sockets, and the bytes of packets. */
#include "tests/reliability/raw.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "tests/mycelium/demand.h"

uint16_t
raw_port(void)
{
    static const char before[] = "tcp:127.0.0.1:0, port ";
    g_autofree char *log = NULL;
    const char *found;

    DEMAND(g_file_get_contents("broker.log", &log, NULL, NULL), "found no log");
    found = g_strrstr(log, before);
    DEMAND(found != NULL, "the broker has logged no port");
    return (uint16_t)strtoul(found + strlen(before), NULL, 10);
}

int
raw_connect(uint16_t port)
{
    struct sockaddr_un local = {AF_UNIX, SOCKET_PATH};
    struct sockaddr_in tcp = {.sin_family = AF_INET,
                              .sin_port = htons(port),
                              .sin_addr = {htonl(INADDR_LOOPBACK)}};
    struct timeval patience = {.tv_sec = PATIENCE_MS / 1000};
    int fd =
        socket(port != 0 ? AF_INET : AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);

    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
    if (port != 0 ? connect(fd, (struct sockaddr *)&tcp, sizeof tcp)
                  : connect(fd, (struct sockaddr *)&local, sizeof local)) {
        err(1, "cannot connect to the broker");
    }
    return fd;
}

void
raw_reset(int fd)
{
    struct linger none = {.l_onoff = 1};

    setsockopt(fd, SOL_SOCKET, SO_LINGER, &none, sizeof none);
    close(fd);
}

void
raw_put(GByteArray *out, BrokerPacket packet)
{
    guint start = out->len;

    g_byte_array_set_size(out, start + (guint)broker_packet_head_max(&packet));
    g_byte_array_set_size(
        out, start + (guint)broker_packet_head(&packet, out->data + start));
    g_byte_array_append(out, packet.body.data, (guint)packet.body.size);
}

void
raw_put_frames(GByteArray *out, unsigned count, unsigned size)
{
    for (unsigned i = 0; i < count; i++) {
        guint start = out->len;

        g_byte_array_set_size(out, start + TOPIC_FRAME_HEADER + size);
        topic_frames_header(out->data + start, size);
        memset(out->data + start + TOPIC_FRAME_HEADER, 'm', size);
    }
}

void
raw_send(int fd, BrokerPacket packet)
{
    g_autoptr(GByteArray) out = g_byte_array_new();

    raw_put(out, packet);
    DEMAND(write(fd, out->data, out->len) == (ssize_t)out->len,
           "the broker has not taken a packet");
}

static size_t
length_at(const uint8_t *header)
{
    uint32_t size;

    memcpy(&size, header, sizeof size);
    return GUINT32_FROM_BE(size);
}

uint64_t
raw_await(int fd, BrokerKind kind)
{
    static uint8_t bytes[BROKER_PACKET_MAX];
    BrokerPacket packet = {0};

    while (packet.kind != kind) {
        size_t size;

        DEMAND(recv(fd, bytes, FRAME_HEADER, MSG_WAITALL) == FRAME_HEADER,
               "the broker has sent no packet of the kind %d", kind);
        size = length_at(bytes);
        DEMAND(size <= sizeof bytes &&
                   recv(fd, bytes, size, MSG_WAITALL) == (ssize_t)size &&
                   broker_packet_read(slice_of(bytes, size), &packet),
               "the broker has sent a malformed packet");
    }
    return packet.status;
}

bool
raw_next(Slice *bytes, BrokerPacket *packet)
{
    size_t size;

    if (bytes->size < FRAME_HEADER ||
        (size = length_at(bytes->data)) > bytes->size - FRAME_HEADER) {
        return false;
    }
    if (!broker_packet_read(slice_of(bytes->data + FRAME_HEADER, size),
                            packet)) {
        packet->kind = 0;
    }
    bytes->data += FRAME_HEADER + size;
    bytes->size -= FRAME_HEADER + size;
    return true;
}
