/* SPDX-License-Identifier: Apache-2.0 */
/* The receiving half of a connection. */
#include <string.h>
#include <sys/ioctl.h>

#include "nodes/live/network/live_connection_private.h"
#include "nodes/live/network/live_receive_buffers.h"

static void on_alloc(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer);
static void on_read(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer);

void
live_connection_pause(LiveConnection *conn, bool paused)
{
    conn->paused = paused;
    live_connection_update_reading(conn);
}

void
live_connection_update_reading(LiveConnection *conn)
{
    bool on = !conn->paused || conn->leaving || !conn->connected;

    if (conn->dead || conn->eof || conn->reading == on || !conn->open) {
        return;
    }
    conn->reading = on;
    if (on) {
        uv_read_start(&conn->uv.stream, on_alloc, on_read);
        if (conn->held) {
            live_connection_list(conn);
        }
    } else {
        uv_read_stop(&conn->uv.stream);
    }
}

/* Returns the place for the next bytes. */
static uv_buf_t
room(const LiveConnection *conn)
{
    if (conn->in == NULL || conn->leaving) {
        return uv_buf_init((char *)conn->conns->block->data, READ_BYTES);
    }
    /* The owner takes all it can, so there is always room. */
    g_assert(conn->in_used < conn->in_size);
    return uv_buf_init((char *)conn->in + conn->in_used,
                       (unsigned)(conn->in_size - conn->in_used));
}

/* The node has to copy a packet that spans two blocks. Nearly all large ones
 * did, and that took an eighth of a broker's time. So a full read goes on to
 * the end of its last packet. Returns the number of bytes in the block. */
static size_t
finish_packet(LiveConnection *conn, size_t count)
{
    uint8_t *block = conn->conns->block->data;
    int fd = live_connection_fd(conn), waiting = 0;
    uint32_t left;
    ssize_t more;

    live_packets_skip(&conn->packets, block, count);
    left = conn->packets.left;
    /* A read of an empty socket could swallow the news of a reset. */
    if (count != READ_BYTES || conn->tls != NULL || left == 0 ||
        left > BLOCK_BYTES - count || ioctl(fd, FIONREAD, &waiting) != 0 ||
        waiting < (int)left) {
        return count;
    }
    more = recv(fd, block + count, left, MSG_DONTWAIT);
    more = MAX(more, 0);
    conn->packets.left -= (uint32_t)more;
    return count + (size_t)more;
}

/* Gives the owner the @count bytes that were put into room(). */
static void
hand_over(LiveConnection *conn, size_t count)
{
    const LiveConnectionOps *ops = conn->ops;
    size_t have = conn->in_used + count;
    size_t used;

    if (conn->leaving) {
        return;
    }
    if (conn->in == NULL) {
        Bytes *bytes;

        count = finish_packet(conn, count);
        bytes = live_memory_cut(&conn->conns->block, count);
        used = ops->received(conn, slice_bytes(bytes));
        bytes_unref(bytes);
        g_assert(conn->dead || conn->leaving || used == count);
        return;
    }
    used = ops->received(conn, slice_of(conn->in, have));
    if (conn->dead || conn->leaving || conn->ops != ops) {
        conn->in_used = 0;
        return;
    }
    g_assert(used <= have);
    conn->in_used = have - used;
    if (used > 0 && conn->in_used > 0) {
        memmove(conn->in, conn->in + used, conn->in_used);
    }
}

static void
end_reading(LiveConnection *conn, LiveConnectionEnd end, const char *why)
{
    conn->eof = true;
    uv_read_stop(&conn->uv.stream);
    live_connection_ended(conn, end, why);
}

void
live_connection_decrypt(LiveConnection *conn)
{
    LiveTls *tls = conn->tls;

    conn->held = false;
    if (!conn->connected && live_tls_shake(tls)) {
        live_connection_established(conn);
    }
    while (conn->connected && conn->reading && !conn->dead) {
        uv_buf_t buffer = room(conn);
        size_t count = live_tls_read(tls, buffer.base, buffer.len);

        if (count == 0) {
            break;
        }
        hand_over(conn, count);
    }
    conn->held = !conn->reading;
    if (tls->out.size > 0 || tls->failure != NULL) {
        live_connection_list(conn); /* a failure ends it after its alert */
    }
    if (tls->closed && conn->reading && !conn->dead) {
        end_reading(conn, LIVE_CONNECTION_EOF, uv_strerror(UV_EOF));
    }
}

/* libuv would read 32 blocks in a row, while nothing is sent and all others
 * wait. Without a buffer, it goes on in the next turn of the loop. */
static void
on_alloc(uv_handle_t *handle, size_t suggested, uv_buf_t *buffer)
{
    LiveConnection *conn = handle->data;

    (void)suggested;
    if (conn->yields || conn->held) {
        *buffer = uv_buf_init(NULL, 0);
    } else if (conn->tls != NULL) {
        *buffer = uv_buf_init((char *)conn->conns->block->data, READ_BYTES);
    } else {
        *buffer = room(conn);
    }
}

static void
on_read(uv_stream_t *stream, ssize_t count, const uv_buf_t *buffer)
{
    LiveConnection *conn = stream->data;

    conn->yields = count == READ_BYTES;
    if (conn->dead || count == 0 || (count == UV_ENOBUFS && buffer->len == 0)) {
        return;
    }
    conn->conns->heard = conn;
    if (count == UV_EOF && conn->tls != NULL) {
        /* Only TLS's own end shows that no bytes are missing. */
        end_reading(
            conn, conn->leaving ? LIVE_CONNECTION_EOF : LIVE_CONNECTION_BROKEN,
            "it closed the connection");
    } else if (count < 0) {
        end_reading(conn,
                    count == UV_EOF ? LIVE_CONNECTION_EOF
                                    : LIVE_CONNECTION_BROKEN,
                    uv_strerror((int)count));
    } else if (conn->tls != NULL) {
        Bytes *bytes = live_memory_cut(&conn->conns->block, (size_t)count);

        live_queue_add(&conn->tls->in, slice_bytes(bytes));
        bytes_unref(bytes);
        live_connection_decrypt(conn);
    } else {
        hand_over(conn, (size_t)count);
    }
}

void
live_connection_write_failed(LiveConnection *conn, int status)
{
    int fd = live_connection_fd(conn), left = 0;

    ioctl(fd, FIONREAD, &left);
    while (left > 0 && conn->reading && !conn->eof && !conn->dead) {
        uv_buf_t buffer;
        ssize_t count;

        conn->yields = false;
        on_alloc(&conn->uv.handle, 0, &buffer);
        count = buffer.len > 0 ? recv(fd, buffer.base, buffer.len, MSG_DONTWAIT)
                               : 0;
        if (count <= 0) {
            break;
        }
        left -= (int)count;
        on_read(&conn->uv.stream, count, &buffer);
    }
    if (!conn->dead) {
        live_connection_ended(conn, LIVE_CONNECTION_BROKEN,
                              uv_strerror(status));
    }
}
