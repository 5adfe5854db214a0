#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A cluster has a stream with one replica, whose server is killed while it stores an atomic batch. The next start logs
that it restores the rest, but processJetStreamMsg drops those messages, because the stream is not active yet.
strace holds the first write to the block, so that the kill hits the batch. The control has no cluster."""
import contextlib
import time
from pathlib import Path

import jetstream
import real


def kept(name: str, count: int) -> int:
    servers = {node: jetstream.start(env, node, count, name) for node in range(1, count + 1)}
    info = jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "allow_atomic": True})
    node = int(info["cluster"]["leader"][1]) if count > 1 else 1
    block = next(Path(name).resolve().glob("**/streams/*/msgs/1.blk"))
    delay = real.trace(servers[node], f"-f -P '{block}' -e inject=pwrite64:delay_exit=60s")
    for number in range(1, 6):
        headers = f"Nats-Batch-Id: a\r\nNats-Batch-Sequence: {number}\r\n" + "Nats-Batch-Commit: 1\r\n" * (number == 5)
        with contextlib.suppress(TimeoutError):
            jetstream.request(name, "part", headers=headers)
    real.kill(servers[node], delay)
    servers[node] = jetstream.start(env, node, count, name)
    jetstream.api(f"STREAM.INFO.{name}")
    time.sleep(5)
    messages: int = jetstream.api(f"STREAM.INFO.{name}")["state"]["messages"]
    real.kill(*servers.values())
    print(f"{count} servers: the stream has {messages} of the batch's 5 messages")
    assert real.logged(f"n{node}.log", f"Restoring partial batch write for stream '$G > {name}'")
    return messages


env = real.isolate()
raise SystemExit(0 if kept("control", 1) == 5 and 0 < kept("test", 3) < 5 else 1)
