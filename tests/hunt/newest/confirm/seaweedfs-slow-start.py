#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""At its start, a volume server asks a master for its settings, and checkWithMaster sets no deadline. If that master
loses power before it answers, the server waits for gRPC's keepalive, although all masters are back."""
import time

import real
import seaweedfs as weed


def delay(silent: bool) -> float:
    master = weed.peer(2)  # A master holds the call for up to 20 s while it knows no leader.
    real.eventually(lambda: real.logged("m2.log", "grpc server at"))
    server = real.start(f"{weed.WEED} volume -ip 127.0.0.1 -port 8081 -dir m -master {weed.PEERS}", "v1.log")
    real.eventually(lambda: f"pid={server.pid}," in real.shell("ss -Htnp dport = :19332"))
    begun = time.monotonic()
    time.sleep(2)
    (real.kill_silently if silent else real.kill)(master)
    masters = [weed.peer(number) for number in (1, 2, 3)]
    real.eventually(lambda: real.logged("m2.log", "becomes leader"))
    elected = time.monotonic() - begun
    real.eventually(lambda: real.logged("v1.log", "Start Seaweed volume server"))
    seconds = time.monotonic() - begun
    print(f"a silent end: {silent}; a leader after {elected:.0f} s, the volume server after {seconds:.0f} s")
    weed.clean(server, *masters)
    assert elected < 40
    return seconds


raise SystemExit(delay(False) > 10 or not 58 < delay(True) < 62)
