#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Only the server of a file's shard records its deletion. A shard that moves there brings an index without it."""
import sys
import time
from pathlib import Path

import real
import seaweedfs as weed


def back(move: bool) -> bool:
    processes = [weed.master(), weed.volume(1)]
    file = weed.assign()
    weed.ask(1, "PUT", file, b"deleted")
    processes.append(weed.volume(2))
    time.sleep(6)  # The next heartbeat tells the master that the volume is not empty.
    assert "Successfully completed" in weed.shell("ec.encode -volumeId 1 -force")
    holder, other = (1, 2) if Path("v1/1.ec00").exists() else (2, 1)
    deleted = weed.ask(holder, "DELETE", file)[0]
    before = [weed.ask(server, "GET", file)[0] for server in (holder, other)]
    if move:
        weed.shell(f"volumeServer.evacuate -node 127.0.0.1:808{other} -apply")
    after = weed.ask(holder, "GET", file)
    real.kill(processes[holder])
    processes[holder] = weed.volume(holder)
    print(f"shards moved: {move}; DELETE {deleted}; GET at both servers {before}; then GET {after};",
          "after a restart", weed.ask(holder, "GET", file))
    weed.clean(*processes)
    return deleted == 202 and before[0] == 404 and after == (200, b"deleted")


sys.exit(back(False) or not back(True))
