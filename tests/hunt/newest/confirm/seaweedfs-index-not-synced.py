#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""SeaweedFS acknowledges a write with fsync=true before its index entry is durable. After a power loss, the file is not found."""
import sys
from pathlib import Path

import real
import seaweedfs as weed


def lost(sync: bool) -> bool:
    real.mount_ext4("v1")
    master, server = weed.master(), weed.volume(1)
    first = weed.assign()
    weed.ask(1, "PUT", first, b"first")
    real.shell("sync -f v1")
    file = weed.assign()
    written = weed.ask(1, "PUT", f"{file}?fsync=true", b"second")[0]
    if sync:
        real.shell("sync -f v1")
    real.lose_power("v1", server)
    print("in 1.dat:", b"second" in Path("v1/1.dat").read_bytes(), "1.idx:", Path("v1/1.idx").read_bytes().hex(" ", 16))
    server = weed.volume(1)
    read = weed.ask(1, "GET", file)
    print(f"sync by hand: {sync}; PUT {written}; GET {read}; the older file {weed.ask(1, 'GET', first)}")
    weed.clean(master, server)
    return written == 201 and read[0] == 404


sys.exit(lost(True) or not lost(False))
