#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A volume server remembers for ten minutes that a replica was away, and refuses writes although it is back."""
import sys
import time

import real
import seaweedfs as weed


def refused(write_meanwhile: bool) -> bool:
    master, first, second = weed.master("001"), weed.volume(1), weed.volume(2)
    file = weed.assign()
    real.kill(second)
    real.eventually(lambda: ":8082" not in str(weed.admin("dir/status")))
    if write_meanwhile:
        weed.ask(1, "PUT", file, b"early")
    second = weed.volume(2)
    time.sleep(30)
    answer = weed.ask(1, "PUT", file, b"late")
    print(f"a write while the replica was away: {write_meanwhile}; 30 s after its return, the master names",
          len(weed.admin(f"dir/lookup?fileId={file}")["locations"]), "servers; PUT", answer)
    weed.clean(master, first, second)
    return b"replication copy count" in answer[1]


sys.exit(refused(False) or not refused(True))
