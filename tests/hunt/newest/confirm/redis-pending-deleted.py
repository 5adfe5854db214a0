#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Without the RDB preamble, a rewrite of the log drops the pending entries whose messages are deleted.
The new log restores them with XCLAIM FORCE, which skips such messages."""
import real
from resp import Server


def outcome(preamble: str) -> object:
    server = Server("appendonly yes", f"aof-use-rdb-preamble {preamble}")
    server("XADD x 1-1 a b", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", "XDEL x 1-1", "BGREWRITEAOF")
    real.eventually(lambda: server.log("AOF rewrite finished"))
    assert server("XPENDING x g")[0] == 1 and server.restart()
    print(f"preamble {preamble}: 1 pending entry becomes", after := server("XPENDING x g")[0])
    return after


raise SystemExit(outcome("yes") != 1 or outcome("no") != 0)
