#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""XREADGROUP with BLOCK in a script leaves callbacks to a freed object, and Kvrocks dies."""
import real
from resp import Server


def fails(option: str) -> bool:
    server = Server()
    server("XGROUP CREATE x g 0 MKSTREAM")
    script = f'EVAL "return redis.call(unpack(ARGV))" 0 XREADGROUP GROUP g c {option} STREAMS x >'
    others = ["PING", "PFADD p a b", "XADD y * a b", "XREADGROUP GROUP g c STREAMS x >", "ZADD z 1 a", "SET a b"]
    for other in others * 5:
        server(script, other)
    alive = server("PING") == "PONG"
    print(f"option {option!r}:", "alive" if alive else real.eventually(lambda: server.log("got signal")))
    return not alive


raise SystemExit(fails("") or not fails("BLOCK 200"))
