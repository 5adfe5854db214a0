#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""In a pipeline, a blocking XREADGROUP gets two replies, and the commands after a BLPOP that times out get none."""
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
assert replies(READ).count(b"\n") == 1 and b"PONG" in replies("LPOP list", "PING")
raise SystemExit(replies("PING", READ) != b"+PONG\r\n*-1\r\n*0\r\n" or b"PONG" in replies("BLPOP list 0.2", "PING"))
