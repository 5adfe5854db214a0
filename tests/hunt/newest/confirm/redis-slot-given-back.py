#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A slot is moved by the documented steps. Then its keys are deleted, and two nodes redirect to each other for good.
The target has not yet heard of the source's epoch, so clusterBumpConfigEpochWithoutConsensus gives it no higher one.
An old message of the source arrives, and clusterUpdateSlotsConfigWith gives the slot back."""
import time

import real
from resp import BIN, Server


def move(slot: int, source: Server, target: Server, third: Server) -> None:
    name = target("CLUSTER MYID")
    assert target(f"CLUSTER SETSLOT {slot} IMPORTING {source('CLUSTER MYID')}") == "OK"
    assert source(f"CLUSTER SETSLOT {slot} MIGRATING {name}") == "OK"
    for key in source(f"CLUSTER GETKEYSINSLOT {slot} 10"):
        assert source(f"MIGRATE 127.0.0.1 {target.port} {key} 0 1000") == "OK"
    assert all(server(f"CLUSTER SETSLOT {slot} NODE {name}") == "OK" for server in (target, source, third))


def outcome(delay: bool) -> tuple[int, str]:
    hosts = [f"127.0.{int(delay)}.{number}" for number in range(2, 5)]
    servers = [Server("cluster-enabled yes", f"bind {host} 127.0.0.1", f"bind-source-addr {host}") for host in hosts]
    source, third, target = servers
    addresses = " ".join(f"{host}:{server.port}" for host, server in zip(hosts, servers))
    real.shell(f"{BIN}/redis-cli --cluster create {addresses} --cluster-yes")
    real.eventually(lambda: all("state:ok" in server("CLUSTER INFO") for server in servers))
    assert source("SET b value") == "OK"
    if delay:  # The messages of the other nodes reach the target half a second late.
        real.shell("ip rule add pref 2 lookup local && ip rule del pref 0")
        real.shell(f"ip rule add pref 1 to {hosts[2]} blackhole")
    move(7365, third, source, target)  # This raises the epoch of the source.
    time.sleep(0.5)
    move(3300, source, target, third)
    assert target("GET b") == "value"
    if delay:
        real.shell("ip rule del pref 1")
    time.sleep(30)
    keys = sum(server("DBSIZE") for server in servers)
    print(f"delay {delay}: 30 s later, {keys} keys are left; source: {source('GET b')}; target: {target('GET b')}")
    assert source("GET b") == f"-MOVED 3300 {hosts[2]}:{target.port}"
    return keys, target("GET b").replace(f"{hosts[0]}:{source.port}", "source")


raise SystemExit(outcome(False) != (1, "value") or outcome(True) != (0, "-MOVED 3300 source"))
