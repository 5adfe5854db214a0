#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A failed volume.move leaves a copy at its target. The master names it to readers, but writes do not reach it."""
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import real
import seaweedfs as weed


def outcome(move: bool) -> dict[int, tuple[int, bytes]]:
    processes = [weed.master("001"), weed.volume(1), weed.volume(2)]
    file = weed.assign()
    weed.ask(1, "PUT", file, b"old")
    slow_copy = "strace -D -f -o /dev/null -P v3/1.note -e trace=unlinkat -e inject=unlinkat:delay_enter=3s"
    processes.append(weed.volume(3, slow_copy))

    def holders() -> list[int]:
        return sorted(int(place["url"][-1]) for place in weed.admin("dir/lookup?volumeId=1")["locations"])

    if move:
        with ThreadPoolExecutor() as pool:
            shell = pool.submit(weed.shell, "volume.move -source 127.0.0.1:8082 -target 127.0.0.1:8083 -volumeId 1")
            real.eventually(Path("v3/1.note").exists)
            real.shell("ss -K dport = :18083 2>&1")  # Breaks the connection between the shell and the target.
            print(*[line for line in shell.result().splitlines() if "error:" in line])
        real.eventually(lambda: 3 in holders())
    assert weed.ask(1, "PUT", file, b"new")[0] == 201
    reads = {server: weed.ask(server, "GET", file) for server in holders()}
    print(f"a failed move: {move}; GET at the servers that the master names: {reads}")
    weed.clean(*processes)
    return reads


CURRENT = {1: (200, b"new"), 2: (200, b"new")}
raise SystemExit(outcome(False) != CURRENT or outcome(True) != CURRENT | {3: (200, b"old")})
