#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server with encryption is killed after it has created a block, and before that has its key file. The next start
takes the empty block for a corrupt one, and deletes the stream.
strace delays the rename of the key file, so that the kill hits that moment. The control kills after the rename."""
import contextlib

import jetstream
import real


def state_after(name: str, delayed: str) -> str:
    server = jetstream.start(env, 1, key="secret")
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "max_bytes": 100_000})
    for _ in range(3):  # A block has room for 32,000 bytes.
        jetstream.call(name, "x" * 10_000)
    delay = real.trace(server, f"-f -e trace={delayed} -e inject={delayed}:delay_enter=60s")
    with contextlib.suppress(TimeoutError):
        jetstream.call(name, "x" * 10_000)
    real.kill(server, delay)
    return jetstream.state_after_start(env, name, "corrupt state file", key="secret")


env = real.isolate()
assert state_after("control", "pwrite64") == "3 messages"
raise SystemExit(state_after("test", "renameat") != "stream not found: corrupt state file")
