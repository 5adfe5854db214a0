#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A restart loses writes to hash fields that once had a time to live. While Redis loads its log, hashTypeGetValue
calls a field expired by the present time. So HSETEX with FXX does nothing, and HINCRBY begins again at 0."""
import time

from resp import Server


def outcome(life_ms: int) -> object:
    server = Server("appendonly yes", "appendfsync always")
    server("HSET h field old count 10", f"HPEXPIRE h {life_ms} FIELDS 2 field count")
    server("HSETEX h FXX FIELDS 1 field new", "HINCRBY h count 1", "HEXPIRE h 1000 FIELDS 1 count")
    time.sleep(1)
    assert server("HMGET h field count") == ["new", "11"] and server.restart()
    print(f"a life of {life_ms} ms: ['new', '11'] becomes", after := server("HMGET h field count"))
    return after


raise SystemExit(outcome(100000) != ["new", "11"] or outcome(500) != [None, "1"])
