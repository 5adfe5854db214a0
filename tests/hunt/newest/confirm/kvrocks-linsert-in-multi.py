#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After another write in a transaction, LINSERT never ends. Kvrocks answers nobody, and takes more and more memory.
List::Insert moves each element one place further, and its iterator then finds the moved element in the same batch."""
import real
from resp import Server


def outcome(first: str) -> tuple[object, object, bool]:
    server = Server("workers 3")
    server("RPUSH list a b c d e")
    reply = server("MULTI", first, "LINSERT list AFTER b x", "EXEC", seconds=1)
    before = int(real.shell(f"ps -o rss= {server.process.pid}"))
    ping = server("PING", seconds=2)
    growth = (int(real.shell(f"ps -o rss= {server.process.pid}")) - before) // 1024
    real.kill(server.process)
    print(f"after {first}: EXEC gives {reply}, PING gives {ping}, and the server grows by {growth} MB")
    return reply, ping, growth > 0


assert outcome("GET other") == ([None, 6], "PONG", False)
raise SystemExit(outcome("SET other 1") != ("-timed out", "-timed out", True))
