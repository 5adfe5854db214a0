#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream grows from one replica to three. Before that is finished, a new replica becomes the leader, and then both
new replicas restart. They start as observers and never campaign. They also refuse to vote for the old replica, whose
log is shorter. So the stream has no leader, although all servers run. A fourth server is down meanwhile, so that the
cluster cannot finish the change. In the control, the new replicas do not restart."""
import os
import time
from pathlib import Path

import jetstream
import real


def outcome(name: str, restart: bool) -> tuple[bool, list[bool]]:
    Path("/mnt", name).mkdir()
    os.chdir(Path("/mnt", name))
    servers = {node: jetstream.start(env, node, 4) for node in (1, 2, 3, 4)}
    old = int(jetstream.api("STREAM.CREATE.log", {"name": "log"})["cluster"]["leader"][1])
    jetstream.call("log", "before")
    spare, *new = set(servers) - {old}
    servers[spare].terminate()
    servers[spare].wait()
    time.sleep(10)
    jetstream.api("STREAM.UPDATE.log", {"name": "log", "num_replicas": 3}, old)
    end = time.monotonic() + 20
    while not all(real.logged(f"n{node}.log", "log' complete") for node in new) and time.monotonic() < end:
        time.sleep(0.001)
    time.sleep(0.01)
    real.kill(servers[old])
    real.eventually(lambda: any(real.logged(f"n{node}.log", "new stream leader") for node in new), 30)
    for node in [old, spare] + new * restart:
        real.kill(servers[node])
    for node in [old, spare] + new * restart:
        servers[node] = jetstream.start(env, node, 4, debug=True)
    works = jetstream.accepts("log", 120, 4)
    observers = [bool(real.logged(f"n{node}.log", "Not switching to candidate, observer only")) for node in new]
    print(f"{name}: a publish succeeds within 120 s: {works}; the new replicas restart as observers: {observers}")
    real.kill(*servers.values())
    return works, observers


env = real.isolate()
raise SystemExit(not outcome("control", False)[0] or outcome("test", True) != (False, [True, True]))
