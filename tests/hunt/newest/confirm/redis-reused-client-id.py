#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A replica's RDB channel names its main channel by a client id. After a restart of the master, that id can belong
to another replica, whose stream then begins before its snapshot. That replica applies writes twice."""
import signal
import time

import real
from resp import Server


def follow_slowly(replica: Server, master: Server, seconds: int) -> None:
    """Starts a full sync whose second connection, the RDB channel, is late."""
    real.trace(replica.process, f"-e trace=connect -e inject=connect:delay_enter={seconds}s:when=2")
    replica(f"REPLICAOF 127.0.0.1 {master.port}")
    real.eventually(lambda: replica.log("initialize RDB channel"))


def outcome(restart: bool) -> list[object]:
    master, first, second = Server(), Server(), Server()
    follow_slowly(first, master, 8)
    if restart:
        real.kill_silently(master.process)
        assert master.start()
    follow_slowly(second, master, 1)
    master.process.send_signal(signal.SIGSTOP)  # The second replica is to stop between its REPLCONF and its PSYNC.
    time.sleep(1.5)
    second.process.send_signal(signal.SIGSTOP)
    master.process.send_signal(signal.SIGCONT)
    real.eventually(lambda: master.log("Starting to deliver RDB"), 20)
    time.sleep(0.5)
    master("INCR count")
    second.process.send_signal(signal.SIGCONT)
    real.eventually(lambda: second.log("Finished with success"), 20)
    time.sleep(2)
    counts = [master("GET count"), second("GET count")]
    print(f"restart {restart}: after one INCR, the master and the second replica have {counts}")
    return counts


raise SystemExit(outcome(False) != ["1", "1"] or outcome(True) != ["1", "2"])
