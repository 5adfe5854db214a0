#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A former leader has 100 entries that were never committed. It drops only one of them for each attempt to catch up,
and an attempt takes seconds. So the stream lacks its third replica for minutes. The control has no such entries."""
import contextlib
import os
import time
from pathlib import Path

import jetstream
import real


def outcome(uncommitted: int) -> tuple[bool, bool]:
    Path(f"/mnt/{uncommitted}").mkdir()
    os.chdir(f"/mnt/{uncommitted}")
    servers = {node: jetstream.start(env, node, 3) for node in (1, 2, 3)}
    old = int(jetstream.api("STREAM.CREATE.log", {"name": "log", "num_replicas": 3})["cluster"]["leader"][1])
    others = list(set(servers) - {old})
    jetstream.call("log", "before")
    time.sleep(2)
    real.kill(*(servers[node] for node in others))
    for _ in range(uncommitted):
        with contextlib.suppress(TimeoutError):
            jetstream.request("log", "uncommitted", old, 0.02)
    real.kill(servers[old])
    servers |= {node: jetstream.start(env, node, 3) for node in others}
    for _ in range(200):
        real.eventually(lambda: jetstream.call("log", "afterwards", others[0]))
    servers[old], begun = jetstream.start(env, old, 3, debug=True), time.monotonic()
    blocks = Path(f"n{old}/jetstream/$G/streams/log/msgs")
    real.eventually(lambda: any(b"afterwards" in block.read_bytes() for block in blocks.glob("*.blk")), 500)
    seconds = time.monotonic() - begun
    real.kill(*servers.values())
    repairs = len(real.logged(f"n{old}.log", "Truncating and repairing WAL").splitlines())
    print(f"{uncommitted} uncommitted entries: the former leader catches up after {seconds:.0f} s, {repairs} repairs")
    return seconds > 60, repairs > 50


env = real.isolate()
raise SystemExit(outcome(0) != (False, False) or outcome(100) != (True, True))
