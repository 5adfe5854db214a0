#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A restarted master assigns a key again if its file is not written yet. The later of the two writes is refused."""
import real
import seaweedfs as weed


def outcome(restart: bool) -> tuple[bool, list[int], bool]:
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
    same_key = first[:-8] == second[:-8]  # The last 8 digits are the cookie.
    return same_key, [status for status, _ in writes], b"mismatching cookie" in writes[1][1]


raise SystemExit(outcome(False) != (False, [201, 201], False) or outcome(True) != (True, [201, 500], True))
