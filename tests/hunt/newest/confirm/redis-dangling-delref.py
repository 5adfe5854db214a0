#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""XDELEX with DELREF removes the pending entries of a message that is already deleted.
xdelexCommand then counts no change, so neither the log nor a replica gets the command."""
from resp import Server


def outcome(command: str) -> list[object]:
    master = Server("appendonly yes", "appendfsync always")
    replica = master.replica()
    master("XADD x 1-0 a b", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", command)
    assert master("XDELEX x DELREF IDS 1 1-0", "SET last 1", "WAIT 1 5000") == 1
    counts = [master("XPENDING x g")[0], replica("XPENDING x g")[0]]
    assert master.restart()
    counts.append(master("XPENDING x g")[0])
    print(f"after {command}: pending entries at the master, at the replica, and after a restart: {counts}")
    return counts


raise SystemExit(outcome("PING") != [0, 0, 0] or outcome("XDEL x 1-0") != [0, 1, 1])
