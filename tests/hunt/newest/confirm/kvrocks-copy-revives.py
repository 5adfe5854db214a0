#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Deleted fields come back if RENAME or COPY gives a value a name that it has had before.
Database::Copy keeps the value's version, so the old fields under that name count again unless a compaction has
removed them. A master and its replica compact at different times, and then differ for good."""
import time

import real
from resp import Server


def outcome(name: str) -> list[object]:
    master = Server()
    replica = master.replica()
    master("HSET a kept 1 deleted 2", "RENAME a b", "HDEL b deleted", "FLUSHMEMTABLE", "SET last 1")
    real.eventually(lambda: bool(replica("GET last") == "1"))
    replica("COMPACT")
    time.sleep(1)
    master(f"RENAME b {name}", "SET last 2")
    real.eventually(lambda: bool(replica("GET last") == "2"))
    fields = [server(f"HKEYS {name}") for server in (master, replica)]
    print(f"RENAME a b, RENAME b {name}: the master has {fields[0]}, and the replica has {fields[1]}")
    return fields


raise SystemExit(outcome("c") != [["kept"], ["kept"]] or outcome("a") != [["deleted", "kept"], ["kept"]])
