#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A replica has no timeout for its master's messages. If the master loses power and is back at once, the replica
gets no writes until TCP's keepalive ends the old connection after 120 s. INFO calls the link "up" meanwhile."""
import time

import real
from resp import Server


def outcome(silent: bool) -> tuple[str, bool]:
    master = Server("rocksdb.write_options.sync yes")
    replica = master.replica()
    master("SET a old")
    real.eventually(lambda: bool(replica("GET a") == "old"))
    time.sleep(1)
    (real.kill_silently if silent else real.kill)(master.process)
    assert master.start() and master("SET a new") == "OK"
    begin = time.monotonic()
    time.sleep(5)
    link = "up" if "master_link_status:up" in replica("INFO replication") else "down"
    real.eventually(lambda: bool(replica("GET a") == "new"), 200)
    seconds = time.monotonic() - begin
    print(f"silent {silent}: the link is {link} after 5 s, and the replica has the write after {seconds:.0f} s")
    return link, seconds > 60


raise SystemExit(outcome(False) != ("up", False) or outcome(True) != ("up", True))
