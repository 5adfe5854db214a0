#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A repeated XADD with IDMP gets into the log with the id "*". If a restart adds it again, later entries are lost."""
import time

from resp import Server


def outcome(repeat: bool) -> list[str]:
    server = Server("appendonly yes", "appendfsync always", "stream-idmp-duration 5")
    server("XADD x IDMP producer 1 * entry first", "BGREWRITEAOF")
    time.sleep(1)
    if repeat:
        server("XADD x IDMP producer 1 * entry first")
    server("XADD x * entry second", "XADD x * entry third")
    time.sleep(7)
    assert server("XLEN x") == 3 and server.restart()
    print(f"repeat {repeat}: the three entries become", after := [entry[1][1] for entry in server("XRANGE x - +")])
    return after


raise SystemExit(outcome(False) != ["first", "second", "third"] or outcome(True) != ["first", "first"])
