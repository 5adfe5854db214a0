#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With slave-empty-db-before-fullsync, Storage::EmptyDB removes the files of the database in the order of their folder.
If the replica dies before CURRENT is removed, it finds a part of its old database, and never starts again."""
import real
from resp import Server


def outcome(empty: str) -> tuple[list[bool], bool]:
    master = Server("rocksdb.wal_ttl_seconds 0", "rocksdb.wal_size_limit_mb 0")
    replica = Server(f"slave-empty-db-before-fullsync {empty}")
    replica("SET old 1", "FLUSHMEMTABLE")
    master(*["INCR new", "FLUSHMEMTABLE"] * 5, "INCR new")
    files = f"-P {replica.folder}/db/CURRENT -P {replica.folder}/db.tmp/CURRENT"
    real.trace(replica.process, f"-f {files} -e inject=unlink:signal=KILL")
    replica(f"SLAVEOF 127.0.0.1 {master.port}")
    assert replica.process.wait(30) == -9
    starts = [replica.start() for _ in range(2) if replica.process.poll() is not None]
    print(f"slave-empty-db-before-fullsync {empty}: the starts succeed: {starts}", replica.log("Failed to open"))
    return starts, "No such file or directory" in replica.log("Failed to open the database")


raise SystemExit(outcome("no") != ([True], False) or outcome("yes") != ([False, False], True))
