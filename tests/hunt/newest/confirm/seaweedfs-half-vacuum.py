#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""CommitCompact ends a vacuum with two renames, and a start does not finish them. A volume server that is killed
between them has the new data and the old index."""
from pathlib import Path

import real
import seaweedfs as weed


def outcome(ending: str) -> list[int]:
    master = weed.master()
    server = weed.volume(1, f"strace -f -o /dev/null -P v1/1.{ending} -e trace=renameat -e inject=renameat:signal=KILL")
    files = [weed.assign() for _ in range(5)]
    for file in files:
        assert weed.ask(1, "PUT", f"{file}?fsync=true", file.encode() * 10)[0] == 201
    weed.ask(1, "DELETE", files[0])
    real.eventually(lambda: weed.admin("vol/vacuum?garbageThreshold=0.01") and server.poll() is not None)
    assert Path("v1/1.cpx").exists() and Path("v1/1.cpd").exists() == (ending == "cpd")
    server = weed.volume(1)
    real.eventually(lambda: bool(weed.admin("dir/lookup?volumeId=1").get("locations")))  # The volume is loaded.
    reads = [weed.ask(1, "GET", file)[0] for file in files[1:]]
    print(f"killed before the rename of 1.{ending}: GET of the four other files {reads}")
    weed.clean(master, server)
    return reads


raise SystemExit(outcome("cpd") != [200] * 4 or outcome("cpx") != [404, 404, 404, 500])
