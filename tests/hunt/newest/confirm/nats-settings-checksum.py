#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server is killed while it updates a stream. writeStreamMeta replaces the settings (meta.inf) and their checksum
(meta.sum) one after the other. If they do not match, every later start skips the stream; its blocks stay on the disk.
strace holds the first rename, so that the kill comes just after it. The control kills just before it."""
import contextlib
import json
import sys
from pathlib import Path

import jetstream
import real


def state_after(name: str, delay: str) -> str:
    server = jetstream.start(env, 1)
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name})
    for _ in range(3):
        jetstream.call(name, "before")
    strace = real.start(f"strace -f -p {server.pid} -e trace=renameat -e inject=renameat:{delay}=60s", name + ".strace")
    real.eventually(lambda: "attached" in Path(name + ".strace").read_text())
    with contextlib.suppress(TimeoutError):
        jetstream.call(f"$JS.API.STREAM.UPDATE.{name}", {"name": name, "max_msgs": 1000})
    real.kill(server, strace)
    server = jetstream.start(env, 1)
    jetstream.api("INFO")
    info = json.loads(jetstream.request(f"$JS.API.STREAM.INFO.{name}")[1])
    real.kill(server)
    state: str = info["error"]["description"] if "error" in info else f"{info['state']['messages']} messages"
    print(f"{name}: {state}, blocks {[file.name for file in Path().glob(f'n1/**/{name}/msgs/*.blk')]}",
          *(line for line in Path("n1.log").read_text().splitlines() if "checksums" in line))
    return state


env = real.isolate()
works = state_after("control", "delay_enter") == "3 messages"
sys.exit(0 if works and state_after("test", "delay_exit") == "stream not found" else 1)
