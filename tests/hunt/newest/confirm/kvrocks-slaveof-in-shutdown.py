#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A command that restarts replication during a shutdown makes Kvrocks abort.
Server::AddMaster starts a thread after Server::Stop, and nobody joins it."""
import time

import real
from resp import Server


def outcome(command: str) -> tuple[int, bool]:
    master = Server()
    replica = master.replica()
    real.kill(master.process)
    real.eventually(lambda: replica.log("reconnect the master"))  # Its thread now sleeps for a second.
    replica.process.terminate()
    time.sleep(0.1)
    replica(command)
    print(f"{command}: status {replica.process.wait()}", replica.log("terminate called"))
    return replica.process.wait(), bool(replica.log("terminate called without an active exception"))


assert outcome("PING") == (0, False)
raise SystemExit(not any(outcome("CLIENT KILL TYPE master") == (-6, True) for _ in range(5)))
