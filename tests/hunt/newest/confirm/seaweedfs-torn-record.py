#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If only the header of a record reaches the disk, its length reads as 0, and readNeedleTail skips the checksum.
The server then answers with status 200 and no bytes. No loop device tears a page, so the script itself puts back
the zeros of the sectors behind that header. The control keeps one more sector, and the server reports the damage."""
import random
from pathlib import Path

import real
import seaweedfs as weed

SECTOR, HEADER, DATA = 512, 16, Path("v1/1.dat")


def outcome(sectors: int) -> tuple[int, bytes]:
    master, server = weed.master(), weed.volume(1)
    while not DATA.exists() or (DATA.stat().st_size + HEADER) % SECTOR:
        assert weed.ask(1, "PUT", weed.assign(), random.randbytes(random.randint(1, 99)))[0] == 201
    kept, file = DATA.stat().st_size + HEADER + sectors * SECTOR, weed.assign()
    assert weed.ask(1, "PUT", file, random.randbytes(1000))[0] == 201
    real.kill(server)
    written = DATA.read_bytes()
    DATA.write_bytes(written[:kept].ljust(len(written), b"\0"))
    server = weed.volume(1)
    print(f"sectors behind the header: {sectors}; GET gives", read := weed.ask(1, "GET", file))
    weed.clean(master, server)
    return read


raise SystemExit(outcome(1)[0] == 200 or outcome(0) != (200, b""))
