#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream grows from one replica to three. Before that is finished, a new replica becomes the leader, and then both
new replicas restart. They start as observers and never campaign. They also refuse to vote for the old replica, whose
log is shorter. So the stream has no leader, although all servers run. A fourth server is down meanwhile, so that the
cluster cannot finish the change. In the control, the new replicas do not restart."""
import json
import os
import sys
import time
from pathlib import Path

import jetstream
import real


def logged(text: str, node: int) -> bool:
    return text in Path(f"n{node}.log").read_text()


def works(name: str, restart: bool) -> bool:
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
    while not all(logged("log' complete", node) for node in new) and time.monotonic() < end:
        time.sleep(0.001)
    time.sleep(0.01)
    real.kill(servers[old])
    real.eventually(lambda: any(logged("new stream leader", node) for node in new), 30)
    for node in [old, spare] + new * restart:
        real.kill(servers[node])
    for node in [old, spare] + new * restart:
        servers[node] = jetstream.start(env, node, 4)
    try:
        answer = real.eventually(lambda: jetstream.call("log", "afterwards"), 120)
    except TimeoutError:
        answer = None
    print(f"{name}: a publish gets", json.dumps(answer) if answer else "no answer for 120 s")
    real.kill(*servers.values())
    return answer is not None


env = real.isolate()
sys.exit(0 if works("control", False) and not works("test", True) else 1)
