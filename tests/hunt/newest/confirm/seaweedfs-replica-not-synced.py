#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""SeaweedFS does not pass fsync=true on to the other replicas. A power loss there takes even the bytes of the file."""
from pathlib import Path

import real
import seaweedfs as weed


def lost(asked: int) -> bool:
    real.mount_ext4("v2")
    servers = [weed.master("001"), weed.volume(1), weed.volume(2)]
    file = weed.assign()
    real.shell("sync -f v2")
    assert weed.ask(asked, "PUT", f"{file}?fsync=true", b"precious")[0] == 201
    assert b"precious" in Path("v2/1.dat").read_bytes()
    real.lose_power("v2", servers[2])
    kept = b"precious" in Path("v2/1.dat").read_bytes()
    print(f"PUT at server {asked}; after a power loss of server 2, its 1.dat has the bytes: {kept}")
    weed.clean(*servers)
    return not kept


raise SystemExit(lost(2) or not lost(1))
