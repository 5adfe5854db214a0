#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A ping from before a failover arrives late, and clusterProcessPacket applies it. The receiver then takes two nodes
for each other's replica, and loops for ever in clusterNodeGetMaster."""
import time

import real
from resp import BIN, Server


def outcome(delay: bool) -> tuple[object, bool]:
    hosts = [f"127.0.{int(delay)}.{number}" for number in range(2, 6)]
    servers = [Server("cluster-enabled yes", f"bind {host} 127.0.0.1", f"bind-source-addr {host}",
                      f"cluster-announce-ip {host}") for host in hosts]
    observer, _, master, replica = servers
    addresses = " ".join(f"{host}:{server.port}" for host, server in zip(hosts[:3], servers))
    real.shell(f"{BIN}/redis-cli --cluster create {addresses} --cluster-yes")
    replica(f"CLUSTER MEET {hosts[2]} {master.port}")
    real.eventually(lambda: "OK" in replica(f"CLUSTER REPLICATE {master('CLUSTER MYID')}"))
    real.eventually(lambda: all("slave " in node("CLUSTER NODES") for node in servers) and replica.log("with success"))
    time.sleep(2)
    if delay:  # Nothing reaches the replica at first, and later only the observer is cut off.
        real.shell("ip rule add pref 3 lookup local && ip rule del pref 0")
        real.shell(f"ip rule add pref 2 to {hosts[3]} blackhole")
        real.shell(f"ip rule add pref 1 from {hosts[0]} to {hosts[3]} blackhole")
    replica.restart()  # It forgets which nodes know extensions, and queues pings without the id of its shard.
    if delay:
        real.eventually(lambda: [link[-1] > 1000 for link in replica("CLUSTER LINKS")].count(True) == 3, 15)
        real.shell("ip rule del pref 2")
    real.eventually(lambda: "master_link_status:up" in replica("INFO") and "state:ok" in replica("CLUSTER INFO"))
    time.sleep(1)
    replica("CLUSTER FAILOVER")
    real.eventually(lambda: replica.log("Failover election won") and master.log("Reconfiguring myself"))
    if delay:
        real.eventually(lambda: observer.log("A failover occurred"))
        real.shell("ip rule del pref 1")
    time.sleep(15)
    print(f"delay {delay}: PING gives", answer := observer("PING"), observer.log("stale message"))
    stack = "" if answer == "PONG" else real.shell(f"gdb -batch -ex 'bt 3' -p {observer.process.pid} 2>&1 | grep '^#'")
    print(stack, end="")
    real.kill(*(server.process for server in servers))
    return answer, "clusterNodeGetMaster" in stack


raise SystemExit(outcome(False) != ("PONG", False) or outcome(True) != ("-timed out", True))
