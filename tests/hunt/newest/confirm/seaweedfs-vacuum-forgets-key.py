#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With the index in LevelDB, DoOffsetLoading does not note the highest key, so a volume reports 0 after a vacuum.
The next leading master counts from 1 again, and writes to the ids that it assigns are refused."""
import real
import seaweedfs as weed


def outcome(index: str) -> list[tuple[int, int, bool]]:
    master, server = weed.master(options="-resumeState"), weed.volume(1, index=index)
    old = [weed.assign() for _ in range(4)]
    for file in old:
        assert weed.ask(1, "PUT", file, b"old" * 50)[0] == 201
    assert weed.ask(1, "DELETE", old[2])[0] == 202
    real.eventually(lambda: weed.admin("vol/vacuum?garbageThreshold=0.01")
                    and real.logged("master.log", "Complete Committing vacuum"))
    real.kill(master)
    master = weed.master(options="-resumeState")
    real.eventually(lambda: "locations" in weed.admin("dir/lookup?volumeId=1"))
    new = [weed.assign() for _ in range(2)]
    writes = [weed.ask(1, "PUT", file, b"new") for file in new]
    print(f"index {index}; ids before the restart", *old, "and after it", *new, f"with PUT {writes}")
    weed.clean(master, server)
    return [(int(file[2:-8], 16), status, b"mismatching cookie" in text) for file, (status, text) in zip(new, writes)]


raise SystemExit(outcome("memory") != [(5, 201, False), (6, 201, False)]
                 or outcome("leveldb") != [(1, 500, True), (2, 500, True)])
