#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With slave-empty-db-before-fullsync, a replica closes its database before it fetches the master's files.
If the fetch fails, fullSyncReadCB admits commands again but opens no database. The next command crashes the replica."""
import real
from resp import Server


def outcome(empty: str) -> tuple[object, bool]:
    master = Server("rocksdb.wal_ttl_seconds 0", "rocksdb.wal_size_limit_mb 0", "max-replication-mb 1")
    master("SETRANGE a 3000000 x", "FLUSHMEMTABLE", "SET b 2", "FLUSHMEMTABLE", "SETRANGE c 9000000 x")
    replica = Server(f"slaveof 127.0.0.1 {master.port}", f"slave-empty-db-before-fullsync {empty}")
    real.eventually(lambda: replica.log("[fetch] Fetched"))
    real.kill(master.process)
    real.eventually(lambda: replica.log("Failed to parallel fetch files"), 10)
    assert not replica.log("got signal")
    print(f"slave-empty-db-before-fullsync {empty}: GET gives", reply := replica("GET b"), replica.log("got signal"))
    return reply, "Segmentation fault" in replica.log("got signal")


raise SystemExit(outcome("no") != (None, False) or outcome("yes") != ("-connection closed", True))
