#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream with interest retention is to shrink to one replica, and has not picked that replica yet. A new leader of
the metadata (reconcilePeerAssignments) moves the consumer to some server, and the others remove all waiting messages.
The stream can then pick one of those. That depends on the elections, so the script has several streams. SIGSTOP keeps
their leader from picking, and then all servers are killed and restarted, which causes the elections.
The controls have limits retention."""
import contextlib
import signal
import time

import jetstream
import real

env = real.isolate()
servers = {node: jetstream.start(env, node, 3) for node in (1, 2, 3)}
configs = [{"name": f"{retention}{number}", "retention": retention}
           for retention in ("limits", "interest") for number in range(10)]
names = [config["name"] for config in configs]
for config in configs:
    jetstream.api(f"STREAM.CREATE.{config['name']}", {**config, "num_replicas": 3})
leader = 2 if real.logged("n3.log", "Self is new JetStream cluster metadata leader") else 3
for name in names:
    jetstream.add_consumer(name)
    for _ in range(10):
        jetstream.call(name, "waiting")
    jetstream.state_at(name, f"n{leader}")
servers[leader].send_signal(signal.SIGSTOP)
for config in configs:
    with contextlib.suppress(TimeoutError):
        jetstream.request(f"$JS.API.STREAM.UPDATE.{config['name']}", {**config, "num_replicas": 1}, seconds=0.05)
time.sleep(0.5)
real.kill(*servers.values())
servers = {node: jetstream.start(env, node, 3) for node in (1, 2, 3)}
for name in names:
    real.eventually(lambda: not {"desired", "replicas"} & set(jetstream.api(f"STREAM.INFO.{name}")["cluster"]))
counts = [jetstream.api(f"STREAM.INFO.{name}")["state"]["messages"] for name in names]
print(f"10 messages are acknowledged, none is consumed. Limits streams keep {counts[:10]}, interest ones {counts[10:]}")
raise SystemExit(0 if counts[:10] == [10] * 10 and 0 in counts[10:] else 1)
