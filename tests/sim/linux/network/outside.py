# SPDX-License-Identifier: Apache-2.0
"""Opens real sockets, runs a simulation that tries them, and finds them unused.

outside.py SEEDBED   on real Linux, in an empty folder
outside.py           in the simulation, which reads the addresses from a file
"""
import os
import select
import socket
import subprocess
import sys
from socket import AF_INET, AF_UNIX, SOCK_DGRAM, SOCK_STREAM

KINDS = [(AF_INET, SOCK_STREAM), (AF_INET, SOCK_DGRAM), (AF_UNIX, SOCK_STREAM),
         (AF_UNIX, SOCK_STREAM)]


def try_all(addresses):
    """Returns the number of addresses that don't refuse."""
    reached = 0
    for (family, kind), address in zip(KINDS, addresses):
        with socket.socket(family, kind) as client:
            try:
                client.connect(address)
                client.send(b"x")
                client.send(b"x")  # UDP learns of the refusal only now
                reached += 1
            except (ConnectionRefusedError, FileNotFoundError):
                pass
    return reached


def outside(seedbed):
    folder = os.path.abspath("shared")
    os.mkdir(folder)
    servers = [socket.socket(*kind) for kind in KINDS]
    places = [("127.0.0.1", 0), ("127.0.0.1", 0), "shared/socket", ""]
    for server, place in zip(servers, places):
        server.bind(place)
        if server.type == SOCK_STREAM:
            server.listen()
    addresses = [server.getsockname() for server in servers]
    with open("shared/addresses", "w") as file:
        file.write(repr(addresses))
    with open("outside.yaml", "w") as file:
        file.write(f"""duration: 5 s
nodes: {{count: 1, command: sleep 9}}
clients:
  - command: python3 -S outside.py
    share: {{outside.py: "{os.path.abspath(__file__)}", shared: "{folder}"}}
expect: {{may_idle: [clients.0]}}
""")
    subprocess.run([seedbed, "run", "outside.yaml", "--out", "run"], check=True)
    assert select.select(servers, [], [], 0)[0] == [], "a real socket was reached"
    assert try_all(addresses) == len(KINDS), "the test cannot see a leak"


if len(sys.argv) > 1:
    outside(sys.argv[1])
else:
    with open("shared/addresses") as file:
        assert try_all(eval(file.read())) == 0
    print("all refused")
