#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""By default, a master deletes its Raft log at a start. If no peer names a leader within 120 ms, the first master then
founds a second cluster. It panics if a peer has won the same term meanwhile. If it gets a follower, both end when they
meet the id of the old cluster, which recoverTopologyIdFromSnapshot has failed to read."""
import signal
import subprocess
import time
from pathlib import Path

import real
import seaweedfs as weed


def cluster(options: str = "") -> dict[int, subprocess.Popen[bytes]]:
    masters = {number: weed.peer(number, options) for number in (1, 2, 3)}
    real.eventually(lambda: all(real.logged(f"m{number}.log", "TopologyId applied") for number in (2, 3)))
    return masters


def panics(line: str) -> bool:
    """The other masters pause while the first restarts. One of them continues when the first has logged this line."""
    masters = cluster()
    real.kill(masters[1])
    time.sleep(0.2)
    for number in 2, 3:
        masters[number].send_signal(signal.SIGSTOP)
    time.sleep(1)
    Path("m1.log").unlink()
    real.shell("iptables -A INPUT -p tcp --dport 19331 -m length --length 350: -j DROP")  # Drops entries, not votes.
    masters[1] = weed.peer(1)
    while not real.logged("m1.log", line):
        assert masters[1].poll() is None
        time.sleep(0.005)
    masters[2 if ":9332" in real.logged("m1.log", " connect to ").splitlines()[0] else 3].send_signal(signal.SIGCONT)
    real.eventually(lambda: real.logged("m1.log", "Initializing new cluster"))
    real.shell("iptables -F")
    time.sleep(5)
    panic = real.logged("m1.log", "panic:")
    print(f"a peer continues after {line!r}: master 1 has the status {masters[1].poll()}", panic)
    weed.clean(*masters.values())
    return panic == "panic: assertion failed: leader.elected.at.same.term.1"


def ended(options: str) -> list[int]:
    """Two masters restart while the third pauses. Returns the masters that end with "Split-brain detected"."""
    masters = cluster(options)
    real.kill(masters[1], masters[2])
    time.sleep(4)
    masters[3].send_signal(signal.SIGSTOP)
    masters |= {number: weed.peer(number, options) for number in (1, 2)}
    time.sleep(6)
    masters[3].send_signal(signal.SIGCONT)
    time.sleep(12)
    gone = [number for number in masters if masters[number].poll() is not None]
    assert all(real.logged(f"m{number}.log", "Split-brain detected") for number in gone)
    print(f"options {options!r}: the masters {gone} end with 'Split-brain detected'")
    weed.clean(*masters.values())
    return gone


assert not panics("Initializing new cluster") and not ended("-resumeState")
raise SystemExit(not any(panics(" connect to ") for _ in range(3)) or not any(ended("") == [1, 2] for _ in range(3)))
