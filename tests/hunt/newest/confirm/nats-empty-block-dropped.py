#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server is killed after it has begun a new block and compressed the old one. The next start drops the empty block,
and appends plain messages to the compressed one. After another kill, the stream is gone. strace delays the first write
to the new block, so that the kill hits that moment. The control has no compression."""
import contextlib

import jetstream
import real


def state_after(name: str) -> str:
    server = jetstream.start(env, 1)
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "compression": name, "max_bytes": 100_000})
    for _ in range(3):  # A block has room for 32,000 bytes.
        jetstream.call(name, "x" * 10_000)
    delay = real.trace(server, "-f -e trace=pwrite64 -e inject=pwrite64:delay_enter=60s")
    with contextlib.suppress(TimeoutError):
        jetstream.call(name, "x" * 10_000)
    real.kill(server, delay)
    server = jetstream.start(env, 1)
    assert real.eventually(lambda: jetstream.call(name, "small"))["seq"] == 4
    real.kill(server)
    return jetstream.state_after_start(env, name, "s2: unsupported input")


env = real.isolate()
raise SystemExit(state_after("none") != "4 messages" or state_after("s2") != "stream not found: s2: unsupported input")
