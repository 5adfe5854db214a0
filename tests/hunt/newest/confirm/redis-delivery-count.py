#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If a consumer reads its pending entries again, only the master counts that delivery."""
from resp import Server

master = Server()
replica = master.replica()


def fails(again: str) -> bool:
    master("DEL x", "XADD x 1-1 a b", "XGROUP CREATE x g 0", "XREADGROUP GROUP g c STREAMS x >", again, "SET last 1", "WAIT 1 0")
    counts = [server("XPENDING x g - + 1")[0][3] for server in (master, replica)]
    print(f"{again}: deliveries at master and replica: {counts}")
    return counts[0] != counts[1]


raise SystemExit(fails("XCLAIM x g c 0 1-1") or not fails("XREADGROUP GROUP g c STREAMS x 0"))
