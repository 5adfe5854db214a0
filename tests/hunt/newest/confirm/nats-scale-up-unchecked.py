#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""While a stream grows from one replica to three, it stores waiting messages without checking their expected sequence
number. Each subject gets two messages that expect it to be empty, as in "create" of a key-value bucket. There is no
fault. The control updates the stream, but keeps its one replica."""
import socket
import time

import jetstream
import real

HEAD = "NATS/1.0\r\nNats-Expected-Last-Subject-Sequence: 0\r\n\r\n"


def created_twice(name: str, replicas: int) -> int:
    config = {"name": name, "subjects": [f"{name}.*"], "num_replicas": 1}
    jetstream.api(f"STREAM.CREATE.{name}", config)
    with socket.create_connection(("127.0.0.1", 4221)) as server:
        messages = "".join(f"HPUB {name}.{key} {len(HEAD)} {len(HEAD)}\r\n{HEAD}\r\n" * 2 for key in range(3000))
        server.sendall(b'CONNECT {"verbose":false,"headers":true}\r\n' + messages.encode())
        time.sleep(0.1)
        jetstream.api(f"STREAM.UPDATE.{name}", config | {"num_replicas": replicas})
        time.sleep(20)
    state = jetstream.api(f"STREAM.INFO.{name}")["state"]
    twice: int = state["messages"] - state["num_subjects"]
    print(f"from 1 to {replicas} replicas: {twice} of {state['num_subjects']} subjects are created twice")
    return twice


env = real.isolate()
real.mount_ext4("disk")  # Its syncs take time, so messages wait.
servers = [jetstream.start(env, node, 3, "disk") for node in (1, 2, 3)]
raise SystemExit(0 if created_twice("control", 1) == 0 and created_twice("test", 3) > 0 else 1)
