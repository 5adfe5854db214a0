#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server is killed while it updates a stream. writeStreamMeta replaces the settings (meta.inf) and their checksum
(meta.sum) one after the other. If they do not match, every later start skips the stream; its blocks stay on the disk.
strace holds the first rename, so that the kill comes just after it. The control kills just before it."""
import contextlib

import jetstream
import real


def state_after(name: str, delay: str) -> str:
    server = jetstream.start(env, 1)
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name})
    for _ in range(3):
        jetstream.call(name, "before")
    strace = real.trace(server, f"-f -e trace=renameat -e inject=renameat:{delay}=60s")
    with contextlib.suppress(TimeoutError):
        jetstream.call(f"$JS.API.STREAM.UPDATE.{name}", {"name": name, "max_msgs": 1000})
    real.kill(server, strace)
    return jetstream.state_after_start(env, name, "checksums do not match")


env = real.isolate()
assert state_after("control", "delay_enter") == "3 messages"
raise SystemExit(state_after("test", "delay_exit") != "stream not found: checksums do not match")
