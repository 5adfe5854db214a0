#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A vacuum sorts the records by their keys, but BinarySearchByAppendAtNs expects them by time. So volume.move sends
old records again, and they replace what the target has acknowledged meanwhile. The control has no vacuum."""
import time
from concurrent.futures import ThreadPoolExecutor

import real
import seaweedfs as weed


def outcome(vacuum: bool) -> set[bytes]:
    processes = [weed.master(), weed.volume(1)]
    files = [weed.assign() for _ in range(8)]
    for number, file in enumerate([*files, *files, *files[:-1]]):
        assert weed.ask(1, "PUT", file, b"old %d" % number)[0] == 201
    if vacuum:
        weed.admin("vol/vacuum?garbageThreshold=0.01")
    processes.append(weed.volume(2))
    with ThreadPoolExecutor() as pool:
        shell = pool.submit(weed.shell, "volume.move -source 127.0.0.1:8081 -target 127.0.0.1:8082 -volumeId 1")
        real.eventually(lambda: ":8082" in str(weed.admin("dir/lookup?volumeId=1")))
        time.sleep(1)
        assert all(weed.ask(2, "PUT", file, b"new")[0] == 201 for file in files)
        assert "moved volume 1" in shell.result()
    reads = {weed.ask(2, "GET", file)[1] for file in files}
    print(f"vacuum: {vacuum}; after the move, the target has {reads}")
    weed.clean(*processes)
    return reads


raise SystemExit(outcome(False) != {b"new"} or not any(read.startswith(b"old") for read in outcome(True)))
