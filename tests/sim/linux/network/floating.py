# SPDX-License-Identifier: Apache-2.0
"""Both nodes answer TCP and UDP with their name. n1 has the floating addresses
for ten seconds, then n2 takes them and says so. The client checks the answers."""
import errno
import os
import select
import socket as s
import struct
import time

NAME = os.environ["NODE_NAME"]
FLOATING = "10.0.0.100", "fd00::100"


def six(text):
    return s.inet_pton(s.AF_INET6, text)


def change(verb):
    for address in FLOATING:
        assert os.system(f"ip address {verb} {address} dev eth0") == 0


def announce():
    arp = struct.pack(">HHBBH", 1, 0x800, 6, 4, 1) + 2 * (bytes(6) + s.inet_aton(FLOATING[0]))
    s.socket(s.AF_PACKET, s.SOCK_DGRAM).sendto(arp, ("eth0", 0x806, 0, 0, b"\xff" * 6))
    s.socket(s.AF_INET6, s.SOCK_RAW, s.IPPROTO_ICMPV6).sendto(
        b"\x88\0\0\0\x20\0\0\0" + six(FLOATING[1]), ("ff02::1", 0, 0, 2))


def serve():
    listener = s.create_server(("::", 7000), family=s.AF_INET6, dualstack_ipv6=True)
    udp, streams = s.socket(s.AF_INET6, s.SOCK_DGRAM), []
    udp.bind(("::", 7000))
    udp.setsockopt(s.SOL_IP, s.IP_ADD_MEMBERSHIP, s.inet_aton("239.1.1.1") + bytes(4))
    udp.setsockopt(s.IPPROTO_IPV6, s.IPV6_JOIN_GROUP, six("ff02::77") + bytes(4))
    udp.setsockopt(s.IPPROTO_IPV6, s.IPV6_RECVPKTINFO, 1)
    while True:
        if udp in select.select([listener, udp], [], [])[0]:
            data, control, _, sender = udp.recvmsg(9, 99)
            udp.sendmsg([NAME.encode()], control if data == b"one" else [], 0, sender)
        else:
            streams.append(listener.accept()[0])
            streams[-1].send(f"{NAME} {streams[-1].getsockname()[0]}".encode())


def answers(host, data=b"all"):
    udp, found = s.socket(s.AF_INET6 if ":" in host else s.AF_INET, s.SOCK_DGRAM), []
    udp.setsockopt(s.SOL_SOCKET, s.SO_BROADCAST, 1)
    udp.sendto(data, (host, 7000))
    while select.select([udp], [], [], 0.1)[0]:
        found.append(udp.recv(9).decode())
    return sorted(found)


def expect(name, host):
    assert answers(host, b"one") == [name], host
    stream = s.create_connection((host, 7000), 1)
    assert stream.recv(99).decode().replace("::ffff:", "") == f"{name} {host}"
    return stream


def error_of(sock):
    select.select([sock], [], [], 1)
    return sock.getsockopt(s.SOL_SOCKET, s.SO_ERROR)


def check():
    for group in "239.1.1.1", "ff02::77", "10.0.255.255", "255.255.255.255":
        assert answers(group) == ["n1", "n2"], group
    assert answers("239.1.1.2") == []
    expect("n2", "fd00::2")
    udp = s.socket(s.AF_INET6, s.SOCK_DGRAM)
    udp.connect(("fd00::2", 7001))
    udp.send(b"x")
    assert error_of(udp) == errno.ECONNREFUSED
    streams = [expect("n1", host) for host in FLOATING]
    for stream in streams:
        stream.send(b"x")
    time.sleep(0.05)
    assert os.popen("ss -Htn state established").read().split()[1::4] == ["0", "0"]
    os.system("seedbed-fault 'kind: partition, nodes: n1, to: clients, for: 10 s'")
    assert answers("239.1.1.1") == ["n2"]
    time.sleep(9)
    for host, stream in zip(FLOATING, streams):
        assert error_of(stream) == errno.ECONNRESET
        expect("n2", host)


if NAME[0] == "c":
    check()
elif os.fork():
    serve()
elif NAME == "n1":
    change("add")
    time.sleep(10)
    if "KEEPS" not in os.environ:
        change("delete")
else:
    time.sleep(10)
    change("add")
    announce()
