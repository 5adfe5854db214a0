#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server with encryption is killed after it has created a block, and before that has its key file. The next start takes
the empty block for a corrupt one, and deletes the stream.
strace delays the rename of the key file, so that the kill hits that moment. The control kills after the rename."""
import contextlib
import json
import sys
import time
from pathlib import Path

import jetstream
import real


def state_after(name: str, delayed: str) -> str:
    server = jetstream.start(env, 1, key="secret")
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "max_bytes": 100_000})
    for _ in range(3):  # A block has room for 32,000 bytes.
        jetstream.call(name, "x" * 10_000)
    delay = real.start(f"strace -f -p {server.pid} -e trace={delayed} -e inject={delayed}:delay_enter=60s", name + ".strace")
    real.eventually(lambda: "attached" in Path(name + ".strace").read_text())
    with contextlib.suppress(TimeoutError):
        jetstream.call(name, "x" * 10_000)
    real.kill(server, delay)
    server = jetstream.start(env, 1, key="secret")
    jetstream.api("INFO")
    info = json.loads(jetstream.request(f"$JS.API.STREAM.INFO.{name}")[1])
    time.sleep(1)
    real.kill(server)
    state: str = info["error"]["description"] if "error" in info else f"{info['state']['messages']} messages"
    print(f"{name}: {state}, blocks {[file.name for file in Path().glob(f'n1/**/{name}/msgs/*.blk')]}",
          *(line for line in Path("n1.log").read_text().splitlines() if "Error recreating" in line))
    return state


env = real.isolate()
sys.exit(0 if state_after("control", "pwrite64") == "3 messages" and state_after("test", "renameat") == "stream not found" else 1)
