#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A VADD that replaces the vector of an element reaches neither the replica nor the log."""
from resp import Server


def fails(*first: str) -> bool:
    master = Server("appendonly yes", "appendfsync always")
    replica = master.replica()
    master("VADD v VALUES 2 1 0 a", *first, "VADD v VALUES 2 0 1 a", "SET last 1", "WAIT 1 0")
    before, copy = master("VEMB v a"), replica("VEMB v a")
    master.restart()
    after = master("VEMB v a")
    print(f"{first}: master {before}, replica {copy}, master after a restart {after}")
    return before != copy and before != after


raise SystemExit(fails("VREM v a") or not fails())
