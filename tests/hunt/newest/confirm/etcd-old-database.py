#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A follower renames the leader's snapshot to `db`, and openSnapshotBackend does not sync the folder. Closing the old
database then writes the snapshot's index into it. If a power loss undoes the rename, the old database seems current,
and the follower serves linearizable reads without the changes of the snapshot."""
import base64
import json
import subprocess
from typing import Any

import real

ETCD = f"{real.isolate()}/usr/bin/etcd"
CLUSTER = ",".join(f"n{node}=http://127.0.0.{node}:2380" for node in (1, 2, 3))


def launch(node: int) -> subprocess.Popen[bytes]:
    peers, clients = f"http://127.0.0.{node}:2380", f"http://127.0.0.{node}:2379"
    return real.start(f"{ETCD} --name n{node} --data-dir n{node}/data --initial-cluster {CLUSTER} --snapshot-count 10"
                      f" --listen-peer-urls {peers} --initial-advertise-peer-urls {peers}"
                      f" --listen-client-urls {clients} --advertise-client-urls {clients}", f"n{node}.log")


def ask(node: int, method: str, **fields: str) -> Any:
    body = json.dumps({name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}).encode()
    url = f"http://127.0.0.{node}:2379/v3/kv/{method}"
    return real.eventually(lambda: (got := real.request("POST", url, body, seconds=3))[0] == 200 and json.loads(got[1]))


def outcome(sync: bool) -> list[bytes]:
    real.mount_ext4("n3", "256M")
    servers = [launch(node) for node in (1, 2, 3)]
    for _ in range(5):
        ask(3, "put", key="key", value="old")
    servers[2].terminate()
    servers[2].wait()
    for _ in range(20):
        ask(1, "put", key="key", value="new")
    real.kill(*servers)  # After a restart, a leader has no log before its snapshot.
    servers = [launch(1), launch(2)]
    ask(1, "range", key="key")
    servers.append(launch(3))
    real.eventually(lambda: real.logged("n3.log", "closed old backend"))
    if sync:
        real.shell("sync n3/data/member/snap")
    real.lose_power("n3", servers[2])
    servers[2] = launch(3)
    ask(3, "put", key="other", value="any")
    reads = [ask(node, "range", key="key") for node in (1, 2, 3)]
    values = [base64.b64decode(read["kvs"][0]["value"]) for read in reads]
    print(f"the folder is synced: {sync}; the members read {values} at revisions",
          *(read["header"]["revision"] for read in reads))
    real.kill(*servers)
    real.shell("umount n3 && rm -r n[123]*")
    return values


# A database or a log that gets a new block commits the journal, and so the rename.
raise SystemExit(outcome(True) != [b"new"] * 3 or not any(outcome(False) == [b"new", b"new", b"old"] for _ in range(5)))
