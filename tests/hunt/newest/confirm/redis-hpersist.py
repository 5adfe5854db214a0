#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A field whose time to live was removed is lost at a restart, and in a replica that lags.
hpersistCommand skips a field whose old time has passed, even if the command comes from the log or from the master."""
import signal
import time

from resp import Server


def outcome(life_ms: int) -> list[object]:
    master = Server("appendonly yes", "appendfsync always")
    replica = master.replica()
    replica.process.send_signal(signal.SIGSTOP)
    assert master("HSET h field 1 other 2", f"HPEXPIRE h {life_ms} FIELDS 1 field", "HPERSIST h FIELDS 1 field") == [1]
    time.sleep(1)
    replica.process.send_signal(signal.SIGCONT)
    assert master("SET last 1", "WAIT 1 5000") == 1
    values = [master("HGET h field"), replica("HGET h field"), master.restart() and master("HGET h field")]
    assert master("HGET h other") == replica("HGET h other") == "2"
    print(f"a life of {life_ms} ms: the field at the master, at the replica, and after a restart: {values}")
    return values


raise SystemExit(outcome(100000) != ["1", "1", "1"] or outcome(500) != ["1", None, None])
