#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A purge of a replicated stream removes its blocks, and does not sync the new record of its last sequence number.
After a power loss, each replica is behind its own Raft snapshot, and waits for a leader to catch up from. So none
campaigns, and the stream has no leader. The control syncs the file system before the power loss."""
import sys
import time
from pathlib import Path

import jetstream
import real


def works(name: str, sync: bool) -> bool:
    real.mount_ext4(name)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "num_replicas": 3})
    for _ in range(5):
        jetstream.call(name, "before")
    time.sleep(1)
    for server in servers:  # An orderly stop writes a snapshot.
        server.terminate()
    for server in servers:
        server.wait()
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    jetstream.api(f"STREAM.PURGE.{name}")
    time.sleep(1)
    jetstream.api(f"STREAM.CREATE.{name}2", {"name": name + "2"})  # Its syncs make the removal of the block durable.
    time.sleep(1)
    if sync:
        real.shell(f"sync -f {name}")
    real.lose_power(name, *servers)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    try:
        answer = str(real.eventually(lambda: jetstream.call(name, "afterwards"), 60))
    except TimeoutError:
        answer = ""
    real.kill(*servers)
    waiting = [node for node in (1, 2, 3) if "catchup aborted, no leader" in Path(f"n{node}.log").read_text()]
    print(f"{name}: a publish gets {answer or 'no answer for 60 s'}; the servers {waiting} wait to catch up")
    return bool(answer)


env = real.isolate()
sys.exit(0 if works("control", True) and not works("test", False) else 1)
