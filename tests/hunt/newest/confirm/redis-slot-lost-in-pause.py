#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A master fails an assertion if it loses a slot while a manual failover pauses its writes.
clusterDelKeysInSlot propagates the deletion of the slot's keys, and propagateNow forbids that during a pause."""
import time

import real
from resp import Server, two_masters


def fails(failover: bool) -> bool:
    source, target = two_masters()
    replica = Server("cluster-enabled yes")
    replica(f"CLUSTER MEET 127.0.0.1 {source.port}")
    real.eventually(lambda: "OK" in replica(f"CLUSTER REPLICATE {source('CLUSTER MYID')}"))
    real.eventually(lambda: all("slave " in server("CLUSTER NODES") for server in (source, target)))
    real.eventually(lambda: replica.log("with success") and source("SET b 1", "WAIT 1 1000") == 1)
    strace = target.slow_disk()
    target("CLUSTER MIGRATION IMPORT 3300 3300")
    real.eventually(lambda: target.log("ready to takeover"))
    if failover:
        replica("CLUSTER FAILOVER")
    time.sleep(6)
    real.kill(strace)
    print(f"failover {failover}: the source answers", source("PING"), source.log("==>"))
    return bool(source.log("isPausedActions"))


raise SystemExit(fails(False) or not any(fails(True) for _ in range(3)))
