#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream with interest retention begins to shrink from three replicas to one, and is set back to three. The consumer
leaves two servers first, and these remove all messages that waited for it. They stay replicas, and never get the
messages again. There is no fault. The control has limits retention."""
import time
from pathlib import Path

import jetstream
import real


def kept(retention: str) -> int:
    config = {"name": retention, "retention": retention, "num_replicas": 3}
    jetstream.api(f"STREAM.CREATE.{retention}", config)
    jetstream.add_consumer(retention)
    for _ in range(10):
        jetstream.call(retention, "waiting")
    folders = [Path(f"n{node}/jetstream/$G/streams/{retention}/obs/reader") for node in (1, 2, 3)]
    real.eventually(lambda: all(map(Path.exists, folders)))
    jetstream.api(f"STREAM.UPDATE.{retention}", config | {"num_replicas": 1})
    end = time.monotonic() + 20
    while all(map(Path.exists, folders)) and time.monotonic() < end:
        time.sleep(0.001)
    jetstream.api(f"STREAM.UPDATE.{retention}", config)
    real.eventually(lambda: "desired" not in jetstream.api(f"STREAM.INFO.{retention}")["cluster"])
    time.sleep(15)
    counts: list[int] = [jetstream.state_at(retention, name)["messages"] for name in ("n1", "n2", "n3")]
    print(f"{retention}: 10 messages are acknowledged, none is consumed; the replicas have {counts}")
    return min(counts)


env = real.isolate()
servers = [jetstream.start(env, node, 3) for node in (1, 2, 3)]
raise SystemExit(0 if kept("limits") == 10 and kept("interest") < 10 else 1)
