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
    delay = f"-e trace=connect -e inject=connect:delay_enter={seconds}s:when=2"
    real.start(f"strace -p {replica.process.pid} {delay}", f"{replica.port}.log")
    real.eventually(lambda: replica.log("attached"))
    replica(f"REPLICAOF 127.0.0.1 {master.port}")
    real.eventually(lambda: replica.log("initialize RDB channel"))


def fails(restart: bool) -> bool:
    master, first, second = Server(), Server(), Server()
    follow_slowly(first, master, 8)
    if restart:  # As at a power loss, the master's kernel forgets its connections and tells nobody.
        real.shell("sysctl -q net.ipv4.tcp_orphan_retries=1 && ip link set lo down")
        real.kill(master.process)
        real.eventually(lambda: not real.shell("ss -Ht state fin-wait-1"))
        real.shell("ip link set lo up")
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
    return bool(counts == ["1", "2"])


raise SystemExit(fails(False) or not fails(True))
