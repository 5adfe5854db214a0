/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the sockets of TCP for sock_diag(7). */
#include "sim/linux/kernel/network/sock.h"

#include <linux/inet_diag.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>

static void
reply(const NetlinkRequest *request, const Sock *sock, bool with_info)
{
    size_t size = sock->family == AF_INET ? 4 : 16;
    struct inet_diag_msg message = {
        .idiag_family = (uint8_t)sock->family,
        .idiag_state = sock_state(sock),
        .id = {IP_SWAP16(sock->local.port), IP_SWAP16(sock->remote.port),
               .idiag_if = (uint32_t)sock->options[SOCK_DEVICE],
               .idiag_cookie = {(uint32_t)sock->file.number}},
        .idiag_rqueue = sock->waiting_count + (uint32_t)sock->inbox.bytes.size,
        .idiag_wqueue = sock->state == SOCK_LISTENING
                            ? sock->backlog
                            : (uint32_t)sock_stream_unacked(sock),
        .idiag_uid = sock->file.user,
        .idiag_inode = sock->unaccepted ? 0 : (uint32_t)sock->file.number,
    };
    struct tcp_info info;
    Fifo body = {0};

    ip_store(sock->local.ip, message.id.idiag_src, size);
    ip_store(sock->remote.ip, message.id.idiag_dst, size);
    fifo_push(&body, &message, sizeof message);
    if (sock->family == AF_INET6 && sock->state == SOCK_LISTENING) {
        netlink_put(&body, INET_DIAG_SKV6ONLY, &sock->options[SOCK_V6_ONLY], 1);
    }
    if (with_info) {
        memset(&info, 0, sizeof info); /* with its padding */
        sock_tcp_info(sock, &info);
        netlink_put(&body, INET_DIAG_INFO, &info, sizeof info);
    }
    netlink_reply(request, SOCK_DIAG_BY_FAMILY, &body);
}

bool
netlink_diag_answer(NetlinkRequest *request)
{
    const struct inet_diag_req_v2 *query = (const void *)request->body.data;
    const Sock *sock;

    request->is_dump = (request->head.nlmsg_flags & NLM_F_DUMP) != 0;
    if (request->head.nlmsg_type != SOCK_DIAG_BY_FAMILY || !request->is_dump ||
        request->body.size != sizeof *query ||
        query->sdiag_protocol != IPPROTO_TCP) {
        return false;
    }
    TAILQ_FOREACH (sock, &sock_all, next) {
        uint16_t own = IP_SWAP16(query->id.idiag_sport);
        uint16_t other = IP_SWAP16(query->id.idiag_dport);

        if (sock->operations == &sock_tcp && sock->state != SOCK_IDLE &&
            sock->family == query->sdiag_family &&
            (query->idiag_states >> sock_state(sock) & 1) &&
            (own == 0 || own == sock->local.port) &&
            (other == 0 || other == sock->remote.port)) {
            reply(request, sock, query->idiag_ext >> (INET_DIAG_INFO - 1) & 1);
        }
    }
    return true;
}
