#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A client of the master comes back before its old connection has ended. When that one ends, deleteClient closes the
channel of the new one. The master then sends the client empty messages without end."""
import time
from pathlib import Path

import real
import seaweedfs as weed

FILER = f"{weed.WEED} filer -ip 127.0.0.1 -master 127.0.0.1:9333 -defaultStoreDir m -localSocket filer.sock"


def sent() -> int:
    return int(Path("/proc/net/dev").read_text().split("lo:")[1].split()[0])


def floods(silent: bool) -> bool:
    master, server = weed.master(), weed.volume(1)
    filer = real.start(FILER)
    real.eventually(lambda: real.request("GET", "http://127.0.0.1:8888/"))
    if silent:  # As after a power loss, the master does not learn that the connections have ended.
        for line in real.shell("ss -Htnp dport = :19333").splitlines():
            if f"pid={filer.pid}," in line:
                real.shell(f"iptables -A INPUT -p tcp --sport {line.split()[3].rpartition(':')[2]} -j DROP")
    real.kill(filer)
    filer = real.start(FILER)
    real.eventually(lambda: real.request("GET", "http://127.0.0.1:8888/"))
    real.shell("iptables -F")
    time.sleep(25)
    before = sent()
    time.sleep(5)
    rate = (sent() - before) // 5
    print(f"the old connection ends late: {silent}; traffic of the idle cluster 25 s later: {rate} bytes/s")
    weed.clean(master, server, filer)
    return rate > 100000


raise SystemExit(floods(False) or not floods(True))
