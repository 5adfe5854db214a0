#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A master fails an assertion if it loses a slot while a manual failover pauses its writes.
clusterDelKeysInSlot propagates the deletion of the slot's keys, and propagateNow forbids that during a pause."""
import time

import real
from resp import two_masters


def outcome(failover: bool) -> str:
    source, target = two_masters()
    replica = source.cluster_replica()
    real.eventually(lambda: all("slave " in server("CLUSTER NODES") for server in (source, target)))
    strace = target.slow_disk()
    target("CLUSTER MIGRATION IMPORT 3300 3300")
    real.eventually(lambda: target.log("ready to takeover"))
    if failover:
        replica("CLUSTER FAILOVER")
    time.sleep(6)
    real.kill(strace)
    print(f"failover {failover}: the source gives", result := source.log("==>") or str(source("PING")))
    return result


raise SystemExit(outcome(False) != "PONG" or not any("isPausedActions" in outcome(True) for _ in range(3)))
