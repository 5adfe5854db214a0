#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After kill -9, a replica cuts its stream back to the last snapshot, and replays its Raft log. If the stream has
compression, a goroutine can then compress the block that takes the next messages, and the block becomes unreadable.
That is a race, so the script has several streams. The controls have no compression."""
import json
import time

import jetstream
import real

STREAMS = {f"{compression}-{number}": compression for compression in ("none", "s2") for number in range(5)}


def publish() -> None:
    for name in [*STREAMS] * 3:
        real.eventually(lambda: jetstream.call(name, "message"))


def read(name: str) -> set[str]:
    """Returns the different answers to reads of the 9 messages. A read without an answer is repeated."""
    def ask(seq: int) -> str:
        answer = json.loads(jetstream.request(f"$JS.API.STREAM.MSG.GET.{name}", {"seq": seq})[1])
        return "found" if "message" in answer else str(answer["error"]["description"])
    real.eventually(lambda: "leader" in jetstream.call(f"$JS.API.STREAM.INFO.{name}")["cluster"])
    return {real.eventually(lambda: ask(seq)) for seq in range(1, 10)}


def restart(orderly: bool) -> None:
    for server in servers if orderly else []:
        server.terminate()
        server.wait()
    real.kill(*servers)
    servers[:] = [jetstream.start(env, node, 3) for node in (1, 2, 3)]


env = real.isolate()
servers = [jetstream.start(env, node, 3) for node in (1, 2, 3)]
for name, compression in STREAMS.items():
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "num_replicas": 3, "compression": compression})
publish()
restart(orderly=True)  # This takes a snapshot, as a timer does every two to three minutes.
publish()
restart(orderly=False)
publish()
time.sleep(25)  # The blocks leave the cache.
print("the answers for each stream:", before := {name: read(name) for name in STREAMS})
restart(orderly=True)
print("after another restart:", after := {name: read(name) for name in STREAMS})
assert all(before[name] == after[name] == {"found"} for name in STREAMS if STREAMS[name] == "none")
raise SystemExit(0 if any(before[name] == after[name] == {"no message found"} for name in STREAMS) else 1)
