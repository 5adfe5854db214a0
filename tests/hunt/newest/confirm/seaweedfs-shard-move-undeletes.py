#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Only the server of a file's shard records its deletion. A shard that moves there brings an index without it."""
import time
from pathlib import Path

import real
import seaweedfs as weed


def outcome(move: bool) -> list[tuple[int, bytes]]:
    processes = [weed.master(), weed.volume(1)]
    file = weed.assign()
    weed.ask(1, "PUT", file, b"deleted")
    processes.append(weed.volume(2))
    time.sleep(6)  # The next heartbeat tells the master that the volume is not empty.
    assert "Successfully completed" in weed.shell("ec.encode -volumeId 1 -force")
    holder, other = (1, 2) if Path("v1/1.ec00").exists() else (2, 1)
    assert weed.ask(holder, "DELETE", file)[0] == 202
    assert weed.ask(holder, "GET", file)[0] == 404
    if move:
        weed.shell(f"volumeServer.evacuate -node 127.0.0.1:808{other} -apply")
    after = weed.ask(holder, "GET", file)
    real.kill(processes[holder])
    processes[holder] = weed.volume(holder)
    print(f"shards moved: {move}; GET before and after a restart:", reads := [after, weed.ask(holder, "GET", file)])
    weed.clean(*processes)
    return reads


raise SystemExit(outcome(False) != [(404, b"")] * 2 or outcome(True) != [(200, b"deleted")] * 2)
