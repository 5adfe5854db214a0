#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Without the RDB preamble, the rewrite of a log with a vector set dies of SIGSEGV."""
import real
from resp import Server


def fails(preamble: str) -> bool:
    server = Server("appendonly yes", f"aof-use-rdb-preamble {preamble}")
    server("VADD v VALUES 2 1 2 a", "BGREWRITEAOF")
    print(f"preamble {preamble}:", real.eventually(lambda: server.log("AOF rewrite terminated")))
    return bool(server.log("crashed by signal: 11"))


raise SystemExit(fails("yes") or not fails("no"))
