/* SPDX-License-Identifier: Apache-2.0 */
/* Reads and writes the control messages of sendmsg() and recvmsg(). */
#include "sim/linux/kernel/network/sock.h"

#include <linux/errqueue.h>
#include <netinet/icmp6.h>
#include <netinet/ip_icmp.h>

#define NOBODY 65534

typedef struct Writer {
    struct msghdr *message; /* msg_controllen is the room that is used */
    size_t room;            /* that is left */
} Writer;

static void
read_exactly(void *to, size_t size, Slice given)
{
    if (given.size != size) {
        user_fail(EINVAL);
    }
    user_read(to, given.data, size);
}

static void
read_rights(SockRights *rights, Slice given)
{
    for (size_t i = 0; i < given.size / sizeof(int); i++) {
        File *file = descriptor_peek(thread_current->process,
                                     USER_GET((const int *)given.data + i));

        if (file == NULL || rights->count == SOCK_RIGHTS_MAX) {
            user_fail(file == NULL ? EBADF : EINVAL);
        }
        rights->files[rights->count++] = file;
    }
}

static bool
may_claim(unsigned id, const Ids *own, unsigned capability)
{
    return id == own->real || id == own->effective || id == own->saved ||
           credentials_capable(capability);
}

static void
read_sender(struct ucred *sender, Slice given)
{
    read_exactly(sender, sizeof *sender, given);
    if (!may_claim(sender->uid, &credentials_current()->user, CAP_SETUID) ||
        !may_claim(sender->gid, &credentials_current()->group, CAP_SETGID) ||
        (sender->pid != thread_current->process->id &&
         !credentials_capable(CAP_SYS_ADMIN))) {
        user_fail(EPERM);
    }
    if (thread_find_process(sender->pid) == NULL) {
        user_fail(ESRCH);
    }
}

/* Reads a number from @least to 255. Returns false if it is -1: the default. */
static bool
read_byte(uint8_t *to, int least, Slice given)
{
    int number = 0;

    read_exactly(&number, least == 0 && given.size == 1 ? 1 : sizeof number,
                 given);
    if (number < least || number > (int)UINT8_MAX) {
        user_fail(EINVAL);
    }
    *to = (uint8_t)number;
    return number != -1;
}

static void
read_for_ip(SockTransfer *transfer, int level, int type, Slice given)
{
    IpHeader *header = &transfer->envelope.header;
    struct in_pktinfo four;
    struct in6_pktinfo six;

    switch (SOCK_KEY(level, type)) {
    case SOCK_KEY(SOL_IP, IP_PKTINFO):
        read_exactly(&four, sizeof four, given);
        header->from = ip_load(&four.ipi_spec_dst, 4);
        header->interface = four.ipi_ifindex;
        break;
    case SOCK_KEY(SOL_IPV6, IPV6_PKTINFO):
        read_exactly(&six, sizeof six, given);
        header->from = ip_load(&six.ipi6_addr, 16);
        header->interface = (int)six.ipi6_ifindex;
        break;
    case SOCK_KEY(SOL_IP, IP_TTL):
    case SOCK_KEY(SOL_IPV6, IPV6_HOPLIMIT):
        transfer->has_hops =
            read_byte(&header->hops, level == SOL_IP ? 1 : -1, given);
        break;
    case SOCK_KEY(SOL_IP, IP_TOS):
    case SOCK_KEY(SOL_IPV6, IPV6_TCLASS):
        transfer->has_class =
            read_byte(&header->class, level == SOL_IP ? 0 : -1, given);
        break;
    default:
        user_fail((int)-refusal_error(
            EINVAL, "the control message %d of level %d", type, level));
    }
}

/* As on Linux, a socket ignores the messages of other protocols. */
void
sock_control_read(const Sock *sock, const struct msghdr *message,
                  SockTransfer *transfer)
{
    const char *control = message->msg_control;
    SockRights rights;
    struct cmsghdr head;

    rights.count = 0;
    for (size_t at = 0; at + sizeof head <= message->msg_controllen;
         at += CMSG_ALIGN(head.cmsg_len)) {
        Slice given;

        user_read(&head, control + at, sizeof head);
        if (head.cmsg_len < sizeof head ||
            head.cmsg_len > message->msg_controllen - at) {
            user_fail(EINVAL);
        }
        given =
            slice_of(control + at + sizeof head, head.cmsg_len - sizeof head);
        if (head.cmsg_level == SOL_SOCKET && head.cmsg_type == SCM_RIGHTS) {
            read_rights(&rights, given);
        } else if (head.cmsg_level == SOL_SOCKET &&
                   head.cmsg_type == SCM_CREDENTIALS) {
            read_sender(&transfer->envelope.sender, given);
        } else if (head.cmsg_level == SOL_SOCKET ||
                   (sock->type != SOCK_STREAM &&
                    sock_option_has_level(sock, head.cmsg_level))) {
            read_for_ip(transfer, head.cmsg_level, head.cmsg_type, given);
        }
    }
    transfer->envelope.rights =
        rights.count > 0 ? sock_rights_copy(&rights) : NULL;
}

/* Appends as much of a message as fits. */
static void
put(Writer *out, int level, int type, const void *bytes, size_t size)
{
    struct cmsghdr head = {MIN(CMSG_LEN(size), out->room), level, type};
    char *at = (char *)out->message->msg_control + out->message->msg_controllen;
    size_t used = MIN(CMSG_SPACE(size), out->room);

    out->message->msg_flags |= out->room < CMSG_LEN(size) ? MSG_CTRUNC : 0;
    if (out->room >= sizeof head) {
        user_write(at, &head, sizeof head);
        user_write(at + sizeof head, bytes, head.cmsg_len - sizeof head);
        out->message->msg_controllen += used;
        out->room -= used;
    }
}

/* Gives the process as many of @rights as fit. Takes @rights. */
static void
put_rights(Writer *out, SockRights *rights, int flags)
{
    int fds[SOCK_RIGHTS_MAX];
    unsigned count = 0;

    while (count < rights->count &&
           CMSG_LEN((count + 1) * sizeof(int)) <= out->room &&
           (fds[count] = descriptor_add(
                descriptor_ref(rights->files[count]),
                (flags & MSG_CMSG_CLOEXEC) != 0 ? O_CLOEXEC : 0)) >= 0) {
        count++;
    }
    out->message->msg_flags |= count < rights->count ? MSG_CTRUNC : 0;
    sock_rights_free(rights);
    if (count > 0) {
        put(out, SOL_SOCKET, SCM_RIGHTS, fds, count * sizeof(int));
    }
}

static void
put_header(Writer *out, const Sock *sock, const IpHeader *header)
{
    bool is_v4 = ip_is_v4(header->to);
    int level = is_v4 ? SOL_IP : SOL_IPV6, hops = header->hops,
        class = header->class;

    if (sock->options[SOCK_TELL_PACKET + 1]) {
        struct in6_pktinfo info = {.ipi6_ifindex = (unsigned)header->interface};

        ip_store(header->to, &info.ipi6_addr, 16);
        put(out, SOL_IPV6, IPV6_PKTINFO, &info, sizeof info);
    }
    if (is_v4 && sock->options[SOCK_TELL_PACKET]) {
        struct in_pktinfo info = {.ipi_ifindex = header->interface};

        ip_store(interface_holding(header->to) != NULL
                     ? header->to
                     : interface_route(header->from, header->interface).source,
                 &info.ipi_spec_dst, 4);
        ip_store(header->to, &info.ipi_addr, 4);
        put(out, SOL_IP, IP_PKTINFO, &info, sizeof info);
    }
    if (sock_ip_option(sock, SOCK_TELL_HOPS, header->to)) {
        put(out, level, is_v4 ? IP_TTL : IPV6_HOPLIMIT, &hops, sizeof hops);
    }
    if (sock_ip_option(sock, SOCK_TELL_CLASS, header->to)) {
        put(out, level, is_v4 ? IP_TOS : IPV6_TCLASS, &class,
            is_v4 ? 1 : sizeof class);
    }
    if (sock_ip_option(sock, SOCK_TELL_TARGET, header->to)) {
        SockAddress to = sock_address_ip(header->to, sock->local.port);
        struct sockaddr_storage name;
        size_t size = sock_address_encode(to.family, &to, &name);

        put(out, level, is_v4 ? IP_ORIGDSTADDR : IPV6_ORIGDSTADDR, &name, size);
    }
}

static void
put_error(Writer *out, const Sock *sock, const SockEnvelope *envelope)
{
    SockAddress offender = sock_address_ip(envelope->header.to, 0);
    bool is_v4 = offender.family == AF_INET;
    struct {
        struct sock_extended_err error;
        struct sockaddr_storage offender;
    } report = {.error = {ECONNREFUSED,
                          is_v4 ? SO_EE_ORIGIN_ICMP : SO_EE_ORIGIN_ICMP6,
                          is_v4 ? ICMP_DEST_UNREACH : ICMP6_DST_UNREACH,
                          .ee_code = is_v4 ? ICMP_PORT_UNREACH
                                           : ICMP6_DST_UNREACH_NOPORT}};
    size_t size =
        sizeof report.error +
        sock_address_encode(sock->family, &offender, &report.offender);

    if (envelope->error == EMSGSIZE) {
        report.error = (struct sock_extended_err){EMSGSIZE, SO_EE_ORIGIN_LOCAL,
                                                  .ee_info = ETH_DATA_LEN};
        report.offender = (struct sockaddr_storage){0};
    }
    is_v4 = sock->family == AF_INET;
    put(out, is_v4 ? SOL_IP : SOL_IPV6, is_v4 ? IP_RECVERR : IPV6_RECVERR,
        &report, size);
}

void
sock_control_write(const Sock *sock, SockTransfer *transfer,
                   struct msghdr *message)
{
    Writer out = {message,
                  message->msg_control != NULL ? message->msg_controllen : 0};
    SockEnvelope *envelope = &transfer->envelope;
    struct timespec time = user_as_timespec(envelope->arrival);
    bool has_time = envelope->arrival != 0 && sock->type != SOCK_STREAM;

    message->msg_controllen = 0;
    if (has_time && sock->options[SOCK_STAMP_NS]) {
        put(&out, SOL_SOCKET, SCM_TIMESTAMPNS, &time, sizeof time);
    } else if (has_time && sock->options[SOCK_STAMP_US]) {
        time.tv_nsec /= 1000;
        put(&out, SOL_SOCKET, SCM_TIMESTAMP, &time, sizeof time);
    }
    if (envelope->error != 0) {
        put_error(&out, sock, envelope);
    } else if (envelope->header.protocol != 0 && sock_is_ip(sock)) {
        put_header(&out, sock, &envelope->header);
    }
    if (sock->options[SOCK_TELL_GROUP]) {
        int group = __builtin_ffsl((long)envelope->address.groups);

        put(&out, SOL_NETLINK, NETLINK_PKTINFO, &group, sizeof group);
    }
    if (sock->options[SOCK_PASS_CREDENTIALS] && !sock_is_ip(sock)) {
        if (envelope->sender.pid == 0 && sock->family == AF_UNIX) {
            envelope->sender.uid = envelope->sender.gid = NOBODY;
        }
        put(&out, SOL_SOCKET, SCM_CREDENTIALS, &envelope->sender,
            sizeof envelope->sender);
    }
    if (envelope->rights != NULL) {
        put_rights(&out, envelope->rights, transfer->flags);
    }
}
