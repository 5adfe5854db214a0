#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After kill -9, a replica cuts its stream back to the last snapshot, and replays its Raft log. If the stream has
compression, a goroutine can then compress the block that takes the next messages, and the block becomes unreadable.
That is a race, so the script has several streams. The controls have no compression."""
import contextlib
import sys
import time

import jetstream
import real

STREAMS = {f"{compression}-{number}": compression for compression in ("none", "s2") for number in range(5)}


def publish() -> None:
    for name in [*STREAMS] * 3:
        real.eventually(lambda: jetstream.call(name, "message"))


def readable(name: str) -> int:
    with contextlib.suppress(OSError):  # waits for a leader
        real.eventually(lambda: "leader" in jetstream.call(f"$JS.API.STREAM.INFO.{name}")["cluster"], 15)
    count = 0
    for seq in range(1, 10):
        with contextlib.suppress(OSError):
            count += "message" in jetstream.call(f"$JS.API.STREAM.MSG.GET.{name}", {"seq": seq})
    return count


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
counts = {name: readable(name) for name in STREAMS}
print("readable messages, of 9 in each stream:", counts)
restart(orderly=True)
print("after another restart:", {name: readable(name) for name in STREAMS})
sys.exit(0 if {STREAMS[name] for name in STREAMS if counts[name] < 9} == {"s2"} else 1)
