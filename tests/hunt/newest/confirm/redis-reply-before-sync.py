#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With io-threads, appendfsync always can acknowledge a write before it is synced.
beforeSleep syncs the log, then runs the commands that the threads have read meanwhile, and sends their replies too."""
import socket
import time

import real
from resp import Server


def outcome(threads: int) -> object:
    server = Server("appendonly yes", "appendfsync always", f"io-threads {threads}", disk=True)
    first, second = [socket.create_connection(("127.0.0.1", server.port), 20) for _ in range(2)]
    strace = server.slow_disk()
    time.sleep(0.5)
    first.sendall(b"SET a 1\r\n")
    time.sleep(0.5)
    second.sendall(b"SET b 2\r\n")
    assert first.recv(9) == second.recv(9) == b"+OK\r\n"
    real.lose_power(str(server.folder), server.process, strace)
    assert server.start()
    print(f"io-threads {threads}: after a power loss, the two acknowledged writes are", values := server("MGET a b"))
    return values


# The threads race, and about half of the attempts fail.
raise SystemExit(any(outcome(1) != ["1", "2"] for _ in range(4)) or all(outcome(2) != ["1", None] for _ in range(10)))
