# SPDX-License-Identifier: Apache-2.0
"""Checks sockets and interfaces as root, and passes on real Linux, too. There it
needs a network namespace of its own, with eth0 as on host 2."""
import errno
import fcntl
import os
import select
import socket as s
import struct
import subprocess
from socket import AF_INET, AF_INET6, AF_UNIX, IPPROTO_IPV6, SOCK_DGRAM, SOL_IP, SOL_SOCKET

IP_PKTINFO, IP_MTU_DISCOVER, IP_RECVERR, IP_RECVTTL, IP_FREEBIND = 8, 10, 11, 12, 15
IP_ADD_SOURCE_MEMBERSHIP, IP_MULTICAST_ALL, SO_TIMESTAMP, IPV6_MTU = 39, 49, 29, 24
OWN = s.inet_aton("10.0.0.2")


def same(found, expected):
    assert found == expected, (found, expected)


def fails(number, call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        return same(error.errno, number)
    raise AssertionError("no error")


def is_quiet(sock):
    return not select.select([sock], [], [], 0.02)[0]


def shell(line):
    return subprocess.check_output(line.split(), text=True, stderr=subprocess.STDOUT)


def udp(host="", port=0, *flags):
    sock = s.socket(AF_INET6 if ":" in host else AF_INET, SOCK_DGRAM)
    for flag in flags:
        sock.setsockopt(*flag, 1)
    sock.bind((host, port))
    return sock


def check_dual_stack():
    both = s.create_server(("::", 80), family=AF_INET6, dualstack_ipv6=True)
    assert "TCP6: inuse 1\n" in open("/proc/net/sockstat6").read()
    fails(errno.EADDRINUSE, s.create_server, ("127.0.0.1", 80))
    fails(errno.EINVAL, both.setsockopt, IPPROTO_IPV6, s.IPV6_V6ONLY, 1)
    for host in "127.0.0.1", "::1", "fd00::2":
        with s.create_connection((host, 80)):
            same(both.accept()[1][0], host if ":" in host else "::ffff:" + host)
    with s.create_server(("::", 81), family=AF_INET6):
        fails(errno.ECONNREFUSED, s.create_connection, ("127.0.0.1", 81))
        with s.create_server(("", 81)):
            same(shell("ss -Hltn sport 81").count(":81 "), 2)
    fails(errno.EADDRNOTAVAIL, udp, "fd00::9")
    fails(errno.EINVAL, udp, "fe80::2")


def check_control_messages():
    four = udp("", 82, (SOL_IP, IP_PKTINFO), (SOL_IP, IP_RECVTTL), (SOL_SOCKET, SO_TIMESTAMP))
    udp().sendmsg([b"x"], [(SOL_IP, s.IP_TTL, struct.pack("i", 7))], 0, ("10.0.0.2", 82))
    stamp, info, hops = four.recvmsg(9, 200)[1]
    same(stamp[:2], (SOL_SOCKET, SO_TIMESTAMP))
    same(info[2], struct.pack("i", s.if_nametoindex("eth0")) + OWN + OWN)
    same(hops, (SOL_IP, s.IP_TTL, struct.pack("i", 7)))
    four.sendto(b"a", s.MSG_MORE, ("127.0.0.1", 82))
    four.send(b"b")
    same(four.recvmsg(9)[:3], (b"ab", [], s.MSG_CTRUNC))


def check_errors():
    sock = udp("", 0, (SOL_IP, IP_RECVERR))
    sock.sendto(b"lost", ("127.0.0.1", 83))
    select.select([sock], [], [])
    data, (error,), _, target = sock.recvmsg(9, 99, s.MSG_ERRQUEUE)
    same((data, target), (b"lost", ("127.0.0.1", 83)))
    same(struct.unpack("I3B", error[2][:7]), (errno.ECONNREFUSED, 2, 3, 3))
    assert is_quiet(sock)
    sock.setsockopt(SOL_IP, IP_MTU_DISCOVER, 2)
    fails(errno.EMSGSIZE, sock.sendto, bytes(1473), ("10.0.0.1", 83))
    same(struct.unpack("3I", sock.recvmsg(9, 99, s.MSG_ERRQUEUE)[1][0][2][:12])[2], 1500)


def check_groups():
    member, other, choosy = (udp("", 84, (SOL_SOCKET, s.SO_REUSEADDR)) for _ in range(3))
    group, sender = s.inet_aton("239.1.1.1") + OWN, udp("10.0.0.2")
    member.setsockopt(SOL_IP, s.IP_ADD_MEMBERSHIP, group)
    fails(errno.EADDRINUSE, member.setsockopt, SOL_IP, s.IP_ADD_MEMBERSHIP, group)
    choosy.setsockopt(SOL_IP, IP_ADD_SOURCE_MEMBERSHIP, group + s.inet_aton("10.0.0.1"))
    sender.sendto(b"1", ("239.1.1.1", 84))
    same((member.recv(9), other.recv(9)), (b"1", b"1"))
    other.setsockopt(SOL_IP, IP_MULTICAST_ALL, 0)
    sender.sendto(b"2", ("239.1.1.1", 84))
    same(member.recv(9), b"2")
    sender.setsockopt(SOL_IP, s.IP_MULTICAST_LOOP, 0)
    sender.sendto(b"3", ("239.1.1.1", 84))
    fails(errno.EACCES, sender.sendto, b"4", ("10.0.255.255", 84))
    sender.setsockopt(SOL_SOCKET, s.SO_BROADCAST, 1)
    sender.sendto(b"5", ("10.0.255.255", 84))
    same([sock.recv(9) for sock in (member, other, choosy)], [b"5"] * 3)


def check_credentials():
    one, other = s.socketpair(AF_UNIX)
    other.setsockopt(SOL_SOCKET, s.SO_PASSCRED, 1)
    one.send(b"a")
    one.send(b"b")
    child = os.fork() or os._exit(one.send(b"c"))
    os.wait()
    for data, process in (b"ab", os.getpid()), (b"c", child):
        sender = SOL_SOCKET, s.SCM_CREDENTIALS, struct.pack("3i", process, 0, 0)
        same(other.recvmsg(9, 99)[:2], (data, [sender]))


def check_low_water():
    listener = s.create_server(("", 85))
    client, server = s.create_connection(("127.0.0.1", 85)), listener.accept()[0]
    server.setsockopt(SOL_SOCKET, s.SO_RCVLOWAT, 2)
    client.send(b"a")
    assert is_quiet(server)
    client.send(b"b")
    same(server.recv(9), b"ab")
    listener.close()
    fails(errno.EADDRINUSE, s.socket().bind, ("", 85))


def check_addresses():
    events = s.socket(s.AF_NETLINK, s.SOCK_RAW)
    events.bind((0, 0x10))
    early = udp("10.0.0.50", 86, (SOL_IP, IP_FREEBIND))
    shell("ip address add 10.0.0.50/16 dev eth0 label eth0:1")
    assert "10.0.0.50/16 scope global secondary eth0:1" in shell("ip address show eth0")
    same(fcntl.ioctl(early, 0x8915, struct.pack("40s", b"eth0:1"))[20:24], b"\n\0\0\x32")
    udp().sendto(b"x", ("10.0.0.50", 86))
    same(early.recv(9), b"x")
    shell("ip address delete 10.0.0.50/16 dev eth0")
    same([events.recv(999)[4] for _ in range(2)], [20, 21])
    fails(errno.EADDRNOTAVAIL, udp, "10.0.0.50")
    assert "10.0.0.0/16 dev eth0 proto kernel scope link src 10.0.0.2" in shell("ip route")
    assert "10.0.0.7 dev eth0 src 10.0.0.2" in shell("ip route get 10.0.0.7")


def check_limits_of_packets():
    six = udp("::1", 0, (IPPROTO_IPV6, s.IPV6_DONTFRAG))
    fails(errno.EINVAL, six.setsockopt, IPPROTO_IPV6, IPV6_MTU, 1279)
    six.setsockopt(IPPROTO_IPV6, IPV6_MTU, 1280)
    six.sendto(bytes(1232), six.getsockname())
    fails(errno.EMSGSIZE, six.sendto, bytes(1233), six.getsockname())
    near = udp("", 0, (SOL_SOCKET, s.SO_DONTROUTE))
    near.connect(("10.0.0.7", 9))
    fails(errno.ENETUNREACH, near.connect, ("192.0.2.1", 9))


def check_raw():
    four = s.socket(AF_INET, s.SOCK_RAW, 112)
    four.sendto(b"x", ("10.0.0.2", 0))
    packet = four.recv(99)
    same((packet[:4], packet[8:10], packet[12:]), (b"E\0\0\x15", b"@p", OWN + OWN + b"x"))
    same(sum(struct.unpack("10H", packet[:20])) % 0xffff, 0)
    six = s.socket(AF_INET6, s.SOCK_RAW, s.IPPROTO_ICMPV6)
    six.bind(("::1", 0))
    six.sendto(b"\x80\0\0\0ping", ("::1", 0))
    same([six.recv(99), six.recv(99)], [b"\x80\0\xa0\xeaping", b"\x81\0\x9f\xeaping"])


same([name for _, name in s.if_nameindex() if name != "wire"], ["lo", "eth0"])
assert " 10.0.0.2/16 " in shell("ip address"), "not in its own network"
for name, check in list(globals().items()):
    if name.startswith("check_"):
        check()
