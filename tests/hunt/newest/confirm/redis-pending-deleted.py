#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Without the RDB preamble, a rewrite of the log drops the pending entries whose messages are deleted."""
import real
from resp import Server


def fails(preamble: str) -> bool:
    server = Server("appendonly yes", f"aof-use-rdb-preamble {preamble}")
    server("XADD x 1-1 a b", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", "XDEL x 1-1", "BGREWRITEAOF")
    real.eventually(lambda: server.log("AOF rewrite finished"))
    before = server("XPENDING x g")[0]
    server.restart()
    after = server("XPENDING x g")[0]
    print(f"preamble {preamble}: {before} pending entries become {after}")
    return before != after


raise SystemExit(fails("yes") or not fails("no"))
