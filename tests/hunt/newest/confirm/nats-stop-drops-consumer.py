#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A server gets SIGTERM while it recovers the cluster's metadata. processConsumerAssignment then skips the consumers,
and the server writes a snapshot without them. So it has forgotten a durable consumer for good, and deletes its files.
strace delays the syncs, so that the signal hits the recovery of the stream. The control sends it 10 s later."""
import os
import signal
import time
from pathlib import Path

import jetstream
import real


def outcome(name: str, pause: float) -> tuple[list[int], bool]:
    Path("/mnt", name).mkdir()
    os.chdir(Path("/mnt", name))
    servers = [jetstream.start(env, node, 3) for node in (1, 2, 3)]
    jetstream.api("STREAM.CREATE.log", {"name": "log", "num_replicas": 3})
    jetstream.add_consumer("log")
    time.sleep(3)
    real.kill(servers[2])
    slow = "strace -D -f -o calls -e trace=openat,fsync -e inject=fsync:delay_enter=500ms"
    server = jetstream.start(env, 3, 3, prefix=slow)
    real.eventually(lambda: "S-R3F" in Path("calls").read_text())
    time.sleep(pause)
    server.send_signal(signal.SIGTERM)
    server.wait()
    servers[2] = jetstream.start(env, 3, 3)
    time.sleep(60)
    holders = [node for node in (1, 2, 3) if Path(f"n{node}/jetstream/$G/streams/log/obs/reader").exists()]
    real.kill(*servers)
    print(f"{name}: the servers {holders} have the consumer;", line := real.logged("n3.log", "orphaned durable"))
    return holders, bool(line)


env = real.isolate()
raise SystemExit(outcome("control", 10) != ([1, 2, 3], False) or outcome("test", 0) != ([1, 2], True))
