#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A repeated XADD with IDMP gets into the log with the id "*". If a restart adds it again, all later entries are lost."""
import time

from resp import Server


def fails(repeat: bool) -> bool:
    server = Server("appendonly yes", "appendfsync always", "stream-idmp-duration 5")
    server("XADD x IDMP producer 1 * entry first", "BGREWRITEAOF")
    time.sleep(1)
    if repeat:
        server("XADD x IDMP producer 1 * entry first")
    server("XADD x * entry second", "XADD x * entry third")
    time.sleep(7)
    before = server("XRANGE x - +")
    server.restart()
    after = server("XRANGE x - +")
    print(f"repeat {repeat}:", [entry[1][1] for entry in before], "becomes", [entry[1][1] for entry in after])
    return before != after


raise SystemExit(fails(False) or not fails(True))
