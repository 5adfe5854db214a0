#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A volume server remembers for ten minutes that a replica was away, and refuses writes although it is back."""
import time

import real
import seaweedfs as weed


def outcome(write_meanwhile: bool) -> tuple[int, bool]:
    master, first, second = weed.master("001"), weed.volume(1), weed.volume(2)
    file = weed.assign()
    real.kill(second)
    real.eventually(lambda: ":8082" not in str(weed.admin("dir/status")))
    if write_meanwhile:
        weed.ask(1, "PUT", file, b"early")
    second = weed.volume(2)
    time.sleep(30)
    answer = weed.ask(1, "PUT", file, b"late")
    assert len(weed.admin(f"dir/lookup?fileId={file}")["locations"]) == 2
    print(f"a write while the replica was away: {write_meanwhile}; 30 s after its return, PUT gives {answer}")
    weed.clean(master, first, second)
    return answer[0], b"replication copy count" in answer[1]


raise SystemExit(outcome(False) != (201, False) or outcome(True) != (500, True))
