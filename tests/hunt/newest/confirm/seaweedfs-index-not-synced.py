#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A write with fsync=true does not sync its index entry. After a power loss, SeaweedFS does not find the file."""
from pathlib import Path

import real
import seaweedfs as weed


def outcome(sync: bool) -> tuple[int, bytes]:
    real.mount_ext4("v1")
    master, server = weed.master(), weed.volume(1)
    first = weed.assign()
    weed.ask(1, "PUT", first, b"first")
    real.shell("sync -f v1")
    file = weed.assign()
    assert weed.ask(1, "PUT", f"{file}?fsync=true", b"second")[0] == 201
    if sync:
        real.shell("sync -f v1")
    real.lose_power("v1", server)
    server = weed.volume(1)
    assert b"second" in Path("v1/1.dat").read_bytes() and weed.ask(1, "GET", first) == (200, b"first")
    print(f"sync by hand: {sync}; 1.idx", Path("v1/1.idx").read_bytes().hex(" ", 16), read := weed.ask(1, "GET", file))
    weed.clean(master, server)
    return read


raise SystemExit(outcome(True) != (200, b"second") or outcome(False) != (404, b""))
