#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A follower renames the leader's snapshot to `db`, and openSnapshotBackend does not sync the folder. Closing the old
database then writes the snapshot's index into it. If a power loss undoes the rename, the old database seems current,
and the follower serves linearizable reads without the changes of the snapshot."""
from base64 import b64decode, b64encode

import real
from etcd import ask, launch

KEY, OTHER, OLD, NEW = (b64encode(word).decode() for word in (b"key", b"other", b"old", b"new"))


def outcome(sync: bool) -> list[bytes]:
    real.mount_ext4("n3", "256M")
    servers = [launch(node) for node in (1, 2, 3)]
    for _ in range(5):
        ask(3, "kv/put", key=KEY, value=OLD)
    servers[2].terminate()
    servers[2].wait()
    for _ in range(20):
        ask(1, "kv/put", key=KEY, value=NEW)
    real.kill(*servers)  # After a restart, a leader has no log before its snapshot.
    servers = [launch(1), launch(2)]
    ask(1, "kv/range", key=KEY)
    servers.append(launch(3))
    real.eventually(lambda: real.logged("n3.log", "closed old backend"))
    if sync:
        real.shell("sync n3/data/member/snap")
    real.lose_power("n3", servers[2])
    servers[2] = launch(3)
    ask(3, "kv/put", key=OTHER, value=NEW)
    reads = [ask(node, "kv/range", key=KEY) for node in (1, 2, 3)]
    values = [b64decode(read["kvs"][0]["value"]) for read in reads]
    print(f"the folder is synced: {sync}; the members read {values} at revisions",
          *(read["header"]["revision"] for read in reads))
    real.kill(*servers)
    real.shell("umount n3 && rm -r n[123]*")
    return values


# A database or a log that gets a new block commits the journal, and so the rename.
raise SystemExit(outcome(True) != [b"new"] * 3 or not any(outcome(False) == [b"new", b"new", b"old"] for _ in range(5)))
