#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream that grows from one replica to three stops syncing at once, before its Raft log has a snapshot. With
interest retention, that snapshot comes 10 s later. If the last message is consumed meanwhile, a power loss makes the
sequence numbers begin again, even with sync_interval: always. The control keeps its one replica."""
import time

import jetstream
import real


def next_number(name: str, replicas: int) -> int:
    real.mount_ext4(name)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    config = {"name": name, "retention": "interest", "num_replicas": 1}
    jetstream.api(f"STREAM.CREATE.{name}", config)
    jetstream.add_consumer(name)
    for _ in range(5):
        jetstream.call(name, "before")
    jetstream.api(f"STREAM.UPDATE.{name}", config | {"num_replicas": replicas})
    for _ in range(5):
        jetstream.request(jetstream.request(f"$JS.API.CONSUMER.MSG.NEXT.{name}.reader")[0], "+ACK")
    time.sleep(1)
    real.lose_power(name, *servers)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    jetstream.api(f"STREAM.INFO.{name}")
    number: int = real.eventually(lambda: jetstream.call(name, "afterwards"))["seq"]
    real.kill(*servers)
    print(f"from 1 to {replicas} replicas: after the messages 1 to 5, the next one has the number {number}")
    return number


env = real.isolate()
raise SystemExit(0 if next_number("control", 1) >= 6 and next_number("test", 3) == 1 else 1)
