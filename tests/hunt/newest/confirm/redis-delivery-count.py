#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If a consumer reads its pending entries again, XREADGROUP does not propagate the new count of deliveries."""
from resp import Server

master = Server()
replica = master.replica()


def outcome(again: str) -> list[object]:
    master("DEL x", "XADD x 1-1 a b", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >")
    master(again, "SET last 1", "WAIT 1 0")
    counts = [server("XPENDING x g - + 1")[0][3] for server in (master, replica)]
    print(f"{again}: deliveries at master and replica: {counts}")
    return counts


raise SystemExit(outcome("XCLAIM x g c 0 1-1") != [2, 2] or outcome("XREADGROUP GROUP g c STREAMS x 0") != [2, 1])
