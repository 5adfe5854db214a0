#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""In a pipeline, a blocking XREADGROUP gets two replies, and the commands after a BLPOP that times out get none.
CommandXReadGroup::OnWrite does not return after its nil, and BlockingCommander::TimerCB does not resume the input."""
import socket
import time

from resp import Server

server = Server()
server("XGROUP CREATE x g 0 MKSTREAM")


def replies(*commands: str) -> bytes:
    with socket.create_connection(("127.0.0.1", server.port)) as link:
        link.sendall("".join(command + "\r\n" for command in commands).encode())
        time.sleep(2)
        print(commands, found := link.recv(1000))
        return found


READ = "XREADGROUP GROUP g c BLOCK 200 STREAMS x >"
assert replies(READ) == b"$-1\r\n" and replies("LPOP list", "PING") == b"$-1\r\n+PONG\r\n"
raise SystemExit(replies("PING", READ) != b"+PONG\r\n*-1\r\n*0\r\n" or replies("BLPOP list 0.2", "PING") != b"$-1\r\n")
