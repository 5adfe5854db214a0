# SPDX-License-Identifier: Apache-2.0
"""What monitors show of sockets, locks and memory. It also passes on Linux."""
import fcntl
import mmap
import os
import re
import resource
import socket as s
import time


def shows(command, *patterns):
    text = os.popen(command).read()
    assert all(re.search(pattern, text) for pattern in patterns), text


def resident():
    return int(open("/proc/self/statm").read().split()[1]) >> 8


listener = s.create_server(("127.0.0.1", 7000), backlog=7)
client = s.create_connection(("127.0.0.1", 7000))
client.send(bytes(1234))
s.socket().connect_ex(("127.0.0.1", 7001))
udp = s.socket(type=s.SOCK_DGRAM)
udp.bind(("127.0.0.1", 7000))
for port in 7000, 7001:
    udp.sendto(b"x", ("127.0.0.1", port))
udp.recv(1)
time.sleep(0.1)
shows("ss -tani", "LISTEN +1 +7 ", "ESTAB +0 +0 ", "ESTAB +1234 +0 ", r"rto:2\d\d ")
shows("ss -Htan dport = :7000", "^ESTAB +0 +0 .*$")
shows("ss -s; cat /proc/net/snmp", "estab 2,", "-1 2 1 1 0 2 ", "Udp: 1 1 0 2 ")

for number in range(9):
    with open(f"lock{number}", "w") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        shows(f"lslocks -u -p {os.getpid()}", file.name)

before = resident()
reserve = mmap.mmap(-1, 3 << 30, mmap.MAP_PRIVATE)
leak = b"x" * (40 << 20)
assert 38 <= resident() - before <= 56
del leak
assert resident() + 35 < resource.getrusage(resource.RUSAGE_SELF).ru_maxrss >> 10
