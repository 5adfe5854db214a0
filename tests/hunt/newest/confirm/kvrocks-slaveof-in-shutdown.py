#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A command that restarts replication during a shutdown makes Kvrocks abort."""
import time

import real
from resp import Server


def fails(command: str) -> bool:
    master = Server()
    replica = master.replica()
    real.kill(master.process)
    real.eventually(lambda: replica.log("reconnect the master"))  # Its thread now sleeps for a second.
    replica.process.terminate()
    time.sleep(0.1)
    replica(command)
    print(f"{command}: status {replica.process.wait()}", replica.log("terminate called"))
    return bool(replica.log("terminate called"))


raise SystemExit(fails("PING") or not any(fails("CLIENT KILL TYPE master") for _ in range(5)))
