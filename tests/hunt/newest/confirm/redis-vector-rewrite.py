#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Without the RDB preamble, the rewrite of a log with a vector set dies of SIGSEGV.
rewriteModuleObject calls the function aof_rewrite, which vector sets do not have."""
import real
from resp import Server


def outcome(preamble: str) -> str:
    server = Server("appendonly yes", f"aof-use-rdb-preamble {preamble}")
    server("VADD v VALUES 2 1 2 a", "BGREWRITEAOF")
    print(f"preamble {preamble}:", line := real.eventually(lambda: server.log("AOF rewrite terminated")))
    return line


raise SystemExit("with success" not in outcome("yes") or "by signal 11" not in outcome("no"))
