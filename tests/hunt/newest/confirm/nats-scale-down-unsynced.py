#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream with three replicas syncs only its Raft log. When it begins to shrink to one replica, it stops relying on
that log before it syncs its older blocks. A power loss in between leaves a hole, even with sync_interval: always.
The control keeps its three replicas."""
import jetstream
import real


def missing(name: str, replicas: int) -> int:
    real.mount_ext4(name)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    config = {"name": name, "num_replicas": 3, "max_bytes": 100_000}
    jetstream.api(f"STREAM.CREATE.{name}", config)
    for _ in range(7):  # A block has room for 32,000 bytes.
        jetstream.call(name, "x" * 10_000)
    jetstream.api(f"STREAM.UPDATE.{name}", config | {"num_replicas": replicas})
    assert jetstream.call(name, "last")["seq"] == 8
    real.lose_power(name, *servers)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    real.eventually(lambda: jetstream.call(name, "afterwards"))
    real.eventually(lambda: "desired" not in jetstream.api(f"STREAM.INFO.{name}")["cluster"])
    state = jetstream.api(f"STREAM.INFO.{name}")["state"]
    real.kill(*servers)
    print(f"from 3 to {replicas} replicas: the stream has {state['messages']} of its {state['last_seq']} messages")
    assert state["last_seq"] >= 9
    return int(state["last_seq"] - state["messages"])


env = real.isolate()
raise SystemExit(0 if missing("control", 3) == 0 and missing("test", 1) > 0 else 1)
