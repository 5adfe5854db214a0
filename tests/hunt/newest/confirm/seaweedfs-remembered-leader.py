#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""By default, a master deletes its Raft log at a start, and a master without a log never stands for election. If the
leader restarts before its restarted followers have entries, they go on naming it, so it founds no cluster either."""
import time

import real
import seaweedfs as weed


def leaders(loss: bool) -> list[int]:
    masters = {number: weed.peer(number) for number in (1, 2, 3)}
    real.eventually(lambda: all(real.logged(f"m{number}.log", "TopologyId applied") for number in (2, 3)))
    for number in 2, 3:
        real.kill(masters[number])
        if loss:  # Drops entries, not heartbeats.
            real.shell(f"iptables -A INPUT -p tcp --dport 1933{number} -m length --length 350: -j DROP")
        real.shell(f"rm m{number}.log")
        masters[number] = weed.peer(number)
    real.eventually(lambda: all(real.logged(f"m{number}.log", "leader change event") for number in (2, 3)))
    time.sleep(1)
    real.kill_silently(masters[1])  # Otherwise the kernel sends the entries again.
    real.shell("iptables -F; rm m1.log")
    masters[1] = weed.peer(1)
    time.sleep(45)
    found = [number for number in masters
             if b'"IsLeader":true' in real.request("GET", f"http://127.0.0.1:933{number}/cluster/status")[1]]
    print(f"entries are lost: {loss}; leaders 45 s later: {found};", real.logged("m1.log", "skip bootstrap")[22:])
    assert found or real.logged("m1.log", "existing leader 127.0.0.1:9331")
    weed.clean(*masters.values())
    return found


raise SystemExit(len(leaders(False)) != 1 or leaders(True) != [])
