#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A replica does not sync the files of a full sync. After a power loss, it does not start any more."""
import real
from resp import Server


def outcome(sync: bool) -> tuple[bool, bool]:
    master = Server("rocksdb.wal_ttl_seconds 0", "rocksdb.wal_size_limit_mb 0")
    master("SET a 1", "FLUSHMEMTABLE", "SET b 2", "FLUSHMEMTABLE", "SET c 3")
    replica = master.replica("rocksdb.write_options.sync yes", disk=True)
    assert replica.log("fullsync was finish") and real.eventually(lambda: bool(replica("GET c") == "3"))
    if sync:
        real.shell(f"sync -f {replica.folder}")
    real.lose_power(str(replica.folder), replica.process)
    started = replica.start()
    print(f"sync {sync}: the replica starts: {started}", replica.log("Failed to open"))
    return started, bool(replica.log("Failed to open the database: Corruption"))


raise SystemExit(outcome(True) != (True, False) or outcome(False) != (False, True))
