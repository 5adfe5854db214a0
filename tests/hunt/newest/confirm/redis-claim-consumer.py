#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If XCLAIM or XAUTOCLAIM claims nothing, the consumer that it creates does not reach the replica."""
from resp import Server

master = Server()
replica = master.replica()


def outcome(command: str) -> list[int]:
    master("DEL x", "XGROUP CREATE x g 0 MKSTREAM", command, "SET last 1", "WAIT 1 0")
    counts = [len(server("XINFO CONSUMERS x g")) for server in (master, replica)]
    print(f"{command}: consumers of master and replica: {counts}")
    return counts


assert outcome("XREADGROUP GROUP g c STREAMS x >") == [1, 1]
raise SystemExit(outcome("XCLAIM x g c 0 1-1") != [1, 0] or outcome("XAUTOCLAIM x g c 0 0") != [1, 0])
