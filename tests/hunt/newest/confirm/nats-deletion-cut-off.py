#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After kill -9, a replica cuts its stream back to the last snapshot. fileStore.Truncate then also cuts off the
tombstones of older messages, and the replay of the Raft log writes no new ones. After another kill, the start counts a
deleted message towards the limit of its subject, and removes a live one. The control has only one kill."""
import time
from signal import SIGKILL, SIGTERM, Signals

import jetstream
import real


def kept(name: str, kills: int) -> list[int]:
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]

    def restart(signal: Signals) -> None:
        time.sleep(1)
        for server in servers:
            server.send_signal(signal)
        for server in servers:
            server.wait()
        servers[:] = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
        jetstream.state_at(name, "n1")

    config = {"name": name, "subjects": ["key", "other"], "num_replicas": 3, "max_msgs_per_subject": 2}
    jetstream.api(f"STREAM.CREATE.{name}", config)
    for subject in ("key", "key", "other"):
        jetstream.call(subject)
    restart(SIGTERM)  # writes a snapshot
    jetstream.call("other")
    jetstream.call(f"$JS.API.STREAM.MSG.DELETE.{name}", {"seq": 2, "no_erase": True})
    jetstream.call("key")
    for _ in range(kills):
        restart(SIGKILL)
    states = [jetstream.state_at(name, leader) for leader in ("n1", "n2", "n3")]
    real.kill(*servers)
    firsts = [state["first_seq"] for state in states]
    print(f"{kills} kills: of the messages 1, 3, 4 and 5, the replicas have {[state['messages'] for state in states]}, "
          f"and begin at {firsts}")
    return firsts


env = real.isolate()
raise SystemExit(0 if kept("control", 1) == [1, 1, 1] and kept("test", 2) == [3, 3, 3] else 1)
