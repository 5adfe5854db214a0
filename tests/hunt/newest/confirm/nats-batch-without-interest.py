#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A single server is killed while it stores an atomic batch in a stream with interest retention. The next start
(EnableJetStream) restores the rest before it loads the consumers, so nobody has an interest, and the rest is skipped.
strace holds the first write to the block, so that the kill hits the batch. The control has limits retention."""
import contextlib
from pathlib import Path

import jetstream
import real


def kept(name: str) -> tuple[int, int]:
    server = jetstream.start(env, 1, folder=name)
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "retention": name, "allow_atomic": True})
    jetstream.add_consumer(name)
    block = next(Path(name).resolve().glob("**/streams/*/msgs/1.blk"))
    delay = real.trace(server, f"-f -P '{block}' -e inject=pwrite64:delay_exit=60s")
    for number in range(1, 6):
        headers = f"Nats-Batch-Id: a\r\nNats-Batch-Sequence: {number}\r\n" + "Nats-Batch-Commit: 1\r\n" * (number == 5)
        with contextlib.suppress(TimeoutError):
            jetstream.request(name, "part", headers=headers)
    real.kill(server, delay)
    server = jetstream.start(env, 1, folder=name)
    state = jetstream.api(f"STREAM.INFO.{name}")["state"]
    real.kill(server)
    print(f"{name}: the stream has {state['messages']} of the batch's 5 messages, and ends at {state['last_seq']}")
    assert state["consumer_count"] == 1 and real.logged("n1.log", f"partial batch write for stream '$G > {name}'")
    return state["messages"], state["last_seq"]


env = real.isolate()
raise SystemExit(0 if kept("limits") == (5, 5) and kept("interest") == (1, 5) else 1)
