#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A replicated stream with interest retention loses unconsumed messages after a power loss, although its Raft log has
them. The start takes the first message that the disk has kept as the consumer's floor (chkflr). The log then restores
the earlier messages, and checkInterestState removes them again. The deletion here only makes the server sync its last
block before the earlier ones. The control has limits retention."""
import time

import jetstream
import real


def kept(retention: str) -> int:
    real.mount_ext4(retention)
    servers = [jetstream.start(env, node, 3, retention) for node in (1, 2, 3)]
    config = {"name": retention, "retention": retention, "num_replicas": 3, "max_bytes": 100_000}
    jetstream.api(f"STREAM.CREATE.{retention}", config)
    jetstream.add_consumer(retention)
    for _ in range(8):  # A block has room for 32,000 bytes.
        jetstream.call(retention, "x" * 10_000)
    jetstream.api(f"STREAM.MSG.DELETE.{retention}", {"seq": 8})
    time.sleep(1)
    jetstream.call(retention, "last")  # Its sync in the Raft log also makes the new name of that block durable.
    time.sleep(1)
    real.lose_power(retention, *servers)
    servers = [jetstream.start(env, node, 3, retention) for node in (1, 2, 3)]
    jetstream.api(f"STREAM.INFO.{retention}")
    time.sleep(15)
    counts: list[int] = [jetstream.state_at(retention, name)["messages"] for name in ("n1", "n2", "n3")]
    real.kill(*servers)
    print(f"{retention}: 8 messages are acknowledged and neither deleted nor consumed; the replicas have {counts}")
    return min(counts)


env = real.isolate()
raise SystemExit(0 if kept("limits") == 8 and kept("interest") < 8 else 1)
