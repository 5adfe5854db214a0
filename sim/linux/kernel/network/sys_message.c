/* SPDX-License-Identifier: Apache-2.0 */
/* The system calls that send and receive. They wait between attempts. */
#include "sim/linux/kernel/base/calls.h"
#include "sim/linux/kernel/network/sock.h"

static long send_all(Sock *sock, SockTransfer *transfer);
static long receive_some(Sock *sock, SockTransfer *transfer);
static long wait_for(Sock *sock, int flags, SimTime deadline);
static long send_message(Sock *sock, const struct msghdr *given, int flags);
static long receive_message(Sock *sock, struct msghdr *given, int flags);

long
sys_sendto(int fd, const void *bytes, size_t size, int flags,
           const struct sockaddr *to, int to_size)
{
    Sock *sock = sock_get(fd);
    UserBytes from = user_bytes(bytes, size);
    SockTransfer transfer = {.bytes = &from, .flags = flags};

    if (to != NULL && to_size != 0) {
        transfer.envelope.address = sock_address_read(sock, to, to_size);
    }
    return send_all(sock, &transfer);
}

long
sys_recvfrom(int fd, void *bytes, size_t size, int flags, struct sockaddr *from,
             int *from_size)
{
    Sock *sock = sock_get(fd);
    UserBytes to = user_bytes(bytes, size);
    SockTransfer transfer = {.bytes = &to, .flags = flags};
    long result = receive_some(sock, &transfer);

    sock_rights_free(transfer.envelope.rights);
    if (result >= 0 && from != NULL) {
        sock_address_write(sock, &transfer.envelope.address, from, from_size);
    }
    return result;
}

long
sys_sendmsg(int fd, const struct msghdr *message, int flags)
{
    return send_message(sock_get(fd), message, flags);
}

long
sys_recvmsg(int fd, struct msghdr *message, int flags)
{
    return receive_message(sock_get(fd), message, flags);
}

long
sys_sendmmsg(int fd, struct mmsghdr *messages, unsigned count, int flags)
{
    Sock *sock = sock_get(fd);
    unsigned done;

    for (done = 0; done < MIN(count, UIO_MAXIOV); done++) {
        long result = send_message(sock, &messages[done].msg_hdr, flags);

        if (result < 0) {
            return done > 0 ? done : result;
        }
        USER_PUT(&messages[done].msg_len, (unsigned)result);
    }
    return done;
}

/* As on Linux, the time is checked only after a datagram. */
long
sys_recvmmsg(int fd, struct mmsghdr *messages, unsigned count, int flags,
             const struct timespec *limit)
{
    Sock *sock = sock_get(fd);
    SimTime end = user_deadline(limit);
    unsigned done = 0;

    while (done < count && (done == 0 || border_now < end)) {
        long result = receive_message(sock, &messages[done].msg_hdr, flags);

        if (result < 0) {
            if (done > 0 && result == -ECONNREFUSED) {
                sock->error = ECONNREFUSED; /* for the next call */
            }
            return done > 0 ? done : result;
        }
        USER_PUT(&messages[done].msg_len, (unsigned)result);
        done++;
        flags |= (flags & MSG_WAITFORONE) != 0 ? MSG_DONTWAIT : 0;
    }
    return done;
}

/* No listener gives a cookie for Fast Open, so the handshake comes first. */
static long
open_fast(Sock *sock, const SockTransfer *transfer)
{
    const SockAddress *to = &transfer->envelope.address;
    int added =
        transfer->flags & MSG_DONTWAIT ? O_NONBLOCK & ~sock->file.flags : 0;
    long result;

    sock->file.flags |= added;
    result = to->family != AF_UNSPEC ? sock_tcp.connect(sock, to) : -EOPNOTSUPP;
    sock->file.flags &= ~added;
    return result;
}

static long
send_all(Sock *sock, SockTransfer *transfer)
{
    SimTime deadline = descriptor_deadline(sock->file.write_limit);
    long done = 0, result;

    if ((transfer->flags & MSG_OOB) != 0 && sock->operations != &sock_tcp) {
        return sock->type == SOCK_STREAM
                   ? refusal_error(EOPNOTSUPP, "MSG_OOB on a Unix socket")
                   : -EOPNOTSUPP;
    }
    if ((transfer->flags & MSG_FASTOPEN) != 0 &&
        sock->operations == &sock_tcp &&
        (result = open_fast(sock, transfer)) < 0) {
        return result;
    }
    do {
        result = sock_send(sock, transfer);
        if (result == -EAGAIN) {
            result = wait_for(sock, transfer->flags, deadline);
        } else if (result >= 0) {
            done += result;
            transfer->flags |= MSG_NOSIGNAL;
            if (transfer->bytes->left == 0) {
                return done;
            }
            thread_spend(0); /* the mailbox may be full */
        }
        /* An error after some bytes is for the next call. */
    } while (result >= 0 && (done == 0 || sock->error == 0));
    return done > 0 ? done : result;
}

static long
receive_some(Sock *sock, SockTransfer *transfer)
{
    SimTime deadline = descriptor_deadline(sock->file.read_limit);
    bool wants_all =
        (transfer->flags & MSG_WAITALL) != 0 && sock->type == SOCK_STREAM;
    long done = 0, result = 0;

    if ((transfer->flags & MSG_OOB) != 0 && sock->operations == &sock_tcp) {
        return sock_urgent_receive(sock, transfer);
    }
    if ((transfer->flags & MSG_OOB) != 0 && sock->operations != &sock_udp) {
        return sock->type == SOCK_STREAM ? -EINVAL : -EOPNOTSUPP;
    }
    if ((transfer->flags & MSG_ERRQUEUE) != 0) {
        if (sock->errors.first == NULL) {
            return -EAGAIN;
        }
        sock->error = sock->errors.record_count > 1 ? sock->error : 0;
        return sock_inbox_take(&sock->errors, transfer);
    }
    if (wants_all && (transfer->flags & MSG_PEEK) != 0) {
        while (sock->operations == &sock_tcp && sock->state == SOCK_CONNECTED &&
               (sock->shut & SOCK_SHUT_READ) == 0 &&
               sock->inbox.bytes.size < transfer->bytes->left &&
               wait_for(sock, transfer->flags, deadline) == 0) {
        }
        wants_all = false;
    }
    while (result >= 0 &&
           !(done > 0 && sock->error != 0 && sock_inbox_is_empty(sock))) {
        result = sock->operations->receive(sock, transfer);
        if (result == -EAGAIN) {
            result = wait_for(sock, transfer->flags, deadline);
        } else if (result >= 0) {
            done += result;
            if (!wants_all || result == 0 || transfer->bytes->left == 0 ||
                transfer->envelope.rights != NULL ||
                sock_urgent_is_at_mark(sock)) {
                return done;
            }
        }
    }
    return done > 0 ? done : result;
}

static long
wait_for(Sock *sock, int flags, SimTime deadline)
{
    return (flags & MSG_DONTWAIT) != 0 ? -EAGAIN
                                       : descriptor_wait(&sock->file, deadline);
}

static void
free_rights(void *rights)
{
    sock_rights_free(rights);
}

static long
send_message(Sock *sock, const struct msghdr *given, int flags)
{
    struct msghdr message = USER_GET(given);
    UserBytes from = user_vector(message.msg_iov, message.msg_iovlen);
    SockTransfer transfer = {.bytes = &from, .flags = flags};

    if (message.msg_name != NULL && message.msg_namelen != 0) {
        transfer.envelope.address =
            sock_address_read(sock, message.msg_name, (int)message.msg_namelen);
    }
    sock_control_read(sock, &message, &transfer);
    descriptor_defer(free_rights, transfer.envelope.rights);
    return send_all(sock, &transfer);
}

static long
receive_message(Sock *sock, struct msghdr *given, int flags)
{
    struct msghdr message = USER_GET(given);
    UserBytes to = user_vector(message.msg_iov, message.msg_iovlen);
    SockTransfer transfer = {.bytes = &to, .flags = flags};
    long result = receive_some(sock, &transfer);

    if (result < 0) {
        return result;
    }
    message.msg_flags = (transfer.truncated ? MSG_TRUNC : 0) |
                        (flags & (MSG_CMSG_CLOEXEC | MSG_ERRQUEUE)) |
                        (sock->operations == &sock_tcp ? flags & MSG_OOB : 0);
    sock_control_write(sock, &transfer, &message);
    USER_PUT(&given->msg_flags, message.msg_flags);
    USER_PUT(&given->msg_controllen, message.msg_controllen);
    if (message.msg_name != NULL) {
        sock_address_write(sock, &transfer.envelope.address, message.msg_name,
                           (int *)&given->msg_namelen);
    }
    return result;
}
