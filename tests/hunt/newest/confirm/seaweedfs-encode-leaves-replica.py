#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""ec.encode succeeds while a replica is away, and leaves it in place. After its return, the master names only that
replica, because Topology.Lookup prefers a plain volume to shards. It serves files that were deleted from the shards."""
import time
from pathlib import Path

import real
import seaweedfs as weed


def outcome(away: bool) -> dict[int, tuple[int, bytes]]:
    master, first, second = weed.master("001"), weed.volume(1), weed.volume(2)
    file = weed.assign()
    assert weed.ask(1, "PUT", file, b"deleted")[0] == 201
    time.sleep(6)  # The next heartbeat tells the master that the volume is not empty.
    if away:
        real.kill(second)
        real.eventually(lambda: ":8082" not in str(weed.admin("dir/status")))
    assert "Successfully completed" in weed.shell("ec.encode -volumeId 1 -force")
    if away:
        second = weed.volume(2)
    time.sleep(6)
    holder = 1 if Path("v1/1.ec00").exists() else 2
    assert weed.ask(holder, "DELETE", file)[0] == 202
    time.sleep(6)
    places = {int(place["url"][-1]) for place in weed.admin("dir/lookup?volumeId=1")["locations"]}
    reads = {server: weed.ask(server, "GET", file) for server in places}
    print(f"a replica was away: {away}; after DELETE, GET at the servers that the master names: {reads}")
    weed.clean(master, first, second)
    return reads


raise SystemExit(set(outcome(False).values()) != {(404, b"")} or outcome(True) != {2: (200, b"deleted")})
