#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The index.db of an empty block has a checksum of zeros. A power loss leaves zeros at the end of the block, so the old
index.db seems to be current, and hides all synced messages. strace delays one fsync until ext4 has journaled the new
size. The control has no orderly restart before, and so no index.db."""
import contextlib
import time
from pathlib import Path

import jetstream
import real


def kept(name: str, restart: bool) -> tuple[int, int]:
    real.mount_ext4(name)
    server = jetstream.start(env, 1, folder=name)
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name})
    if restart:
        server.terminate()
        server.wait()
        server = jetstream.start(env, 1, folder=name)
        jetstream.api(f"STREAM.INFO.{name}")
    real.shell(f"sync -f {name}")  # as after half a minute
    for _ in range(10):
        jetstream.call(name, "acknowledged")
    slow_disk = real.trace(server, "-f -e trace=fsync -e inject=fsync:delay_enter=60s")
    with contextlib.suppress(TimeoutError):
        jetstream.call(name, "not acknowledged")
    time.sleep(6)
    real.lose_power(name, server, slow_disk)
    end = Path(name, "n1/jetstream/$G/streams", name, "msgs/1.blk").read_bytes()[-8:]
    server = jetstream.start(env, 1, folder=name)
    count: int = jetstream.api(f"STREAM.INFO.{name}")["state"]["messages"]
    number: int = jetstream.call(name)["seq"]
    print(f"{name}: the block ends in {end.hex()}, the stream has {count} of 10 messages, and the next one is {number}")
    real.kill(server)
    return count, number


env = real.isolate()
raise SystemExit(0 if kept("control", False) in [(10, 11), (11, 12)] and kept("test", True) == (0, 1) else 1)
