#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With the index in LevelDB, an interrupted vacuum leaves its new index, and DoOffsetLoading adds to it at the next.
A file that was deleted between the two then points into another file. Reads and writes of its id fail."""
from pathlib import Path

import real
import seaweedfs as weed

KILL = "strace -f -o /dev/null -P v1/1.cpd -e trace=renameat -e inject=renameat:signal=KILL"


def outcome(kill: bool) -> tuple[int, int, bool]:
    master, server = weed.master(), weed.volume(1, KILL if kill else "", "leveldb")
    files = [weed.assign() for _ in range(3)]
    for size, file in enumerate(files, 1):
        assert weed.ask(1, "PUT", file, b"x" * 50 * size)[0] == 201
    assert weed.ask(1, "DELETE", files[0])[0] == 202

    def vacuum(count: int) -> None:
        real.eventually(lambda: weed.admin("vol/vacuum?garbageThreshold=0.01")
                        and real.logged("v1.log", "Committing volume").count("Committing") >= count)

    vacuum(1)
    if kill:
        server.wait()
        assert Path("v1/1.cpldb").exists()
        server = weed.volume(1, index="leveldb")
    assert weed.ask(1, "DELETE", files[1])[0] == 202 and weed.ask(1, "GET", files[1])[0] == 404
    vacuum(2)
    assert weed.ask(1, "GET", files[2]) == (200, b"x" * 150)
    read, write = weed.ask(1, "GET", files[1]), weed.ask(1, "PUT", files[1], b"new")
    print(f"the first vacuum was killed: {kill}; after the second, GET of a deleted file {read[0]}, PUT {write}")
    weed.clean(master, server)
    return read[0], write[0], b"mismatching cookie" in write[1]


raise SystemExit(outcome(False) != (404, 201, False) or outcome(True) != (500, 500, True))
