#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A restarted master assigns a key again if its file is not written yet. The later of the two writes is refused."""
import sys

import real
import seaweedfs as weed


def repeated(restart: bool) -> bool:
    master, server = weed.master(), weed.volume(1)
    weed.ask(1, "PUT", weed.assign(), b"older")
    first = weed.assign()
    if restart:
        real.kill(master)
        master = weed.master()
        real.eventually(lambda: ":8081" in str(weed.admin("dir/status")))
    second = weed.assign()
    writes = [weed.ask(1, "PUT", file, file.encode()) for file in (first, second)]
    print(f"restart of the master: {restart}; ids {first} {second}; PUT {writes[0][0]}, then {writes[1]}")
    weed.clean(master, server)
    return first[:-8] == second[:-8] and b"mismatching cookie" in writes[1][1]  # The last 8 digits are the cookie.


sys.exit(repeated(False) or not repeated(True))
