#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A volume server that is killed between the two renames of a vacuum starts with the new data and the old index."""
import sys

import real
import seaweedfs as weed


def unreadable(ending: str) -> bool:
    master = weed.master()
    server = weed.volume(1, f"strace -f -o /dev/null -P v1/1.{ending} -e trace=renameat -e inject=renameat:signal=KILL")
    files = [weed.assign() for _ in range(5)]
    for file in files:
        assert weed.ask(1, "PUT", f"{file}?fsync=true", file.encode() * 10)[0] == 201
    weed.ask(1, "DELETE", files[0])
    real.eventually(lambda: weed.admin("vol/vacuum?garbageThreshold=0.01") and server.poll() is not None)
    server = weed.volume(1)
    reads = [weed.ask(1, "GET", file)[0] for file in files[1:]]
    print(f"killed before the rename of 1.{ending}: GET of the four other files {reads}")
    weed.clean(master, server)
    return reads != [200] * 4


sys.exit(unreadable("cpd") or not unreadable("cpx"))
