#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A purge of a replicated stream removes its blocks, and does not sync the new record of its last sequence number.
After a power loss, each replica is behind its own Raft snapshot, and waits for a leader to catch up from. So none
campaigns, and the stream has no leader. The control syncs the file system before the power loss."""
import time

import jetstream
import real


def outcome(name: str, sync: bool) -> tuple[bool, list[int]]:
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
    works = jetstream.accepts(name, 60, 3)
    real.kill(*servers)
    waiting = [node for node in (1, 2, 3) if real.logged(f"n{node}.log", "catchup aborted, no leader")]
    print(f"{name}: a publish succeeds within 60 s: {works}; the servers {waiting} wait to catch up")
    return works, waiting


env = real.isolate()
raise SystemExit(outcome("control", True) != (True, []) or outcome("test", False) != (False, [1, 2, 3]))
