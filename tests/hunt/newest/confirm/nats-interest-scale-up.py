#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream with interest retention grows from one replica to three. The new replicas drop the messages that are
published meanwhile, although the consumer has not got them. There is no fault. The control has limits retention."""
import contextlib
import time

import jetstream
import real


def lost(retention: str) -> int:
    config = {"name": retention, "retention": retention, "num_replicas": 1}
    jetstream.api(f"STREAM.CREATE.{retention}", config)
    jetstream.add_consumer(retention)
    acknowledged = [jetstream.call(retention, "before")["seq"] for _ in range(5)]
    jetstream.api(f"STREAM.UPDATE.{retention}", config | {"num_replicas": 3})
    end = time.monotonic() + 20
    while time.monotonic() < end:
        with contextlib.suppress(OSError):
            acknowledged.append(jetstream.call(retention, "meanwhile")["seq"])
        time.sleep(0.2)
    real.eventually(lambda: "desired" not in jetstream.api(f"STREAM.INFO.{retention}")["cluster"])
    counts: list[int] = [jetstream.state_at(retention, name)["messages"] for name in ("n1", "n2", "n3")]
    print(f"{retention}: {len(acknowledged)} messages are acknowledged, none is consumed; the replicas have {counts}")
    return len(acknowledged) - min(counts)


env = real.isolate()
servers = [jetstream.start(env, node, 3) for node in (1, 2, 3)]
raise SystemExit(0 if lost("limits") <= 0 and lost("interest") > 0 else 1)
