#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The first and the last message of a subject in a block are deleted, and the block is compacted. The server still
takes the deleted first one for the oldest. At the subject's limit, a publish tries to remove it forever. There is no
fault. An atomic batch starts the compaction. The control sends a plain message in its place."""
import socket
import time

import jetstream
import real

BATCH = "NATS/1.0\r\nNats-Batch-Id: one\r\nNats-Batch-Sequence: 1\r\nNats-Batch-Commit: 1\r\n\r\n"


def hangs(name: str, head: str) -> bool:
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"{name}.*"], "max_msgs_per_subject": 3,
                                            "max_bytes": 100_000, "allow_atomic": True})
    for key in ("key", "key", "key", "other"):  # A block has room for 32,000 bytes.
        jetstream.call(f"{name}.{key}", "x" * 10_000)
    for seq in (1, 3):
        jetstream.api(f"STREAM.MSG.DELETE.{name}", {"seq": seq, "no_erase": True})
    with socket.create_connection(("127.0.0.1", 4221)) as client:
        publish = f"HPUB {name}.other {len(head)} {len(head)}\r\n{head}\r\n"
        client.sendall(b'CONNECT {"headers":true}\r\n' + publish.encode())
        time.sleep(1)
    print(f"{name}: a publish loops:", loops := jetstream.loops(server, *[f"{name}.key"] * 3))
    return loops


server = jetstream.start(real.isolate(), 1)
raise SystemExit(0 if not hangs("control", "NATS/1.0\r\n\r\n") and hangs("test", BATCH) else 1)
