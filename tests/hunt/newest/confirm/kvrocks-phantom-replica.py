#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A master counts a replica that is gone, and refuses to become the replica of that server.
If the reply to PSYNC cannot be sent, the thread of FeedSlaveThread::Start returns but is not marked as stopped."""
import time

import real
from resp import Server


def outcome(early: bool) -> tuple[object, object]:
    master, replica = Server(), Server()
    strace = real.trace(master.process, "-f -e trace=clone,clone3 -e inject=clone,clone3:delay_enter=2s")
    replica(f"SLAVEOF 127.0.0.1 {master.port}")
    real.eventually(lambda: master.log("asks for synchronization") if early else replica.log("PSync is ok"))
    assert "ESTAB" in real.shell(f"ss --kill --tcp dport = {master.port}")  # The master gets a reset.
    real.eventually(lambda: master.log("was added"))
    real.kill(strace)
    replica("SLAVEOF NO ONE")
    master("SET a 1")
    time.sleep(15)  # A master pings its replicas every 2 s.
    count = master("INFO replication").split("connected_slaves:")[1].split()[0]
    reply = master(f"SLAVEOF 127.0.0.1 {replica.port}")
    print(f"reset {'before' if early else 'after'} the reply: {count} replicas are left, and SLAVEOF gives {reply}")
    real.kill(master.process, replica.process)
    return count, reply


raise SystemExit(outcome(False) != ("0", "OK") or outcome(True) != ("1", "-ERR can't replicate your own replicas"))
