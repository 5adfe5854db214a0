#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""During volume.move of a volume without replicas, the master names the source and the target. The target accepts
writes and deletions, but ReplicatedWrite passes none on, so the source serves old contents until the move ends."""
from concurrent.futures import ThreadPoolExecutor

import real
import seaweedfs as weed


def outcome(wait: bool) -> dict[int, list[tuple[int, bytes]]]:
    processes = [weed.master(), weed.volume(1)]
    files = [weed.assign(), weed.assign()]
    assert all(weed.ask(1, "PUT", file, b"old")[0] == 201 for file in files)
    processes.append(weed.volume(2))

    def holders() -> list[int]:
        return sorted(int(place["url"][-1]) for place in weed.admin("dir/lookup?volumeId=1")["locations"])

    with ThreadPoolExecutor() as pool:
        shell = pool.submit(weed.shell, "volume.move -source 127.0.0.1:8081 -target 127.0.0.1:8082 -volumeId 1")
        real.eventually(lambda: holders() == ([2] if wait else [1, 2]))
        assert weed.ask(2, "PUT", files[0], b"new")[0] == 201 and weed.ask(2, "DELETE", files[1])[0] == 202
        reads = {server: [weed.ask(server, "GET", file) for file in files] for server in holders()}
        assert "moved volume 1" in shell.result()
    print(f"PUT and DELETE wait for the end of the move: {wait}; GET at the servers that the master names: {reads}")
    weed.clean(*processes)
    return reads


CURRENT = {2: [(200, b"new"), (404, b"")]}
raise SystemExit(outcome(True) != CURRENT or outcome(False) != CURRENT | {1: [(200, b"old"), (200, b"old")]})
