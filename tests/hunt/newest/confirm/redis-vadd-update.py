#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A VADD that replaces the vector of an element reaches neither the replica nor the log.
VADD_RedisCommand propagates the command only if it adds an element."""
from resp import Server


def outcome(*first: str) -> list[object]:
    master = Server("appendonly yes", "appendfsync always")
    replica = master.replica()
    master("VADD v VALUES 2 1 0 a", *first, "VADD v VALUES 2 0 1 a", "SET last 1", "WAIT 1 0")
    vectors = [master("VEMB v a"), replica("VEMB v a"), master.restart() and master("VEMB v a")]
    print(f"{first}: the vector at the master, at the replica, and after a restart: {vectors}")
    return vectors


OLD, NEW = ["1", "0"], ["0", "1"]
raise SystemExit(outcome("VREM v a") != [NEW, NEW, NEW] or outcome() != [NEW, OLD, OLD])
