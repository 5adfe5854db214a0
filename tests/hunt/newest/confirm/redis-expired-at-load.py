#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A restart loses writes to hash fields that once had a time to live. While Redis loads its log, hashTypeGetValue
calls a field expired by the present time. So HSETEX with FXX does nothing, and HINCRBY begins again at 0."""
import time

from resp import Server


def fails(life_ms: int) -> bool:
    server = Server("appendonly yes", "appendfsync always")
    server("HSET h field old count 10", f"HPEXPIRE h {life_ms} FIELDS 2 field count")
    server("HSETEX h FXX FIELDS 1 field new", "HINCRBY h count 1", "HEXPIRE h 1000 FIELDS 1 count")
    time.sleep(1)
    before = server("HMGET h field count")
    assert server.restart()
    print(f"a life of {life_ms} ms: {before} becomes", after := server("HMGET h field count"))
    return bool(before != after)


raise SystemExit(fails(100000) or not fails(500))
