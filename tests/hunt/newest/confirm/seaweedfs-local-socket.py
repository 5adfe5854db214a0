#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`weed server` sends to itself the calls for another host that has the same port, because resolveLocalGrpcSocket
looks only at the port. So the leader of the masters knows only its own volume server."""
import re
import time

import real
import seaweedfs as weed


def outcome(ports: list[int]) -> list[str]:
    # No host is 127.0.0.1, because each server also tries to listen there.
    peers = ",".join(f"127.0.0.{host}:{port}" for host, port in enumerate(ports, 2))
    servers = [real.start(  # Each host has its own /tmp for the Unix sockets.
        f"unshare --mount sh -c 'mount -t tmpfs none /tmp; mkdir v{host}; exec {weed.WEED} server -dir v{host}"
        f" -ip 127.0.0.{host} -master.port {port} -volume.port {port - 1000} -master.peers {peers}"
        " -master.raftHashicorp -master.telemetry=false'") for host, port in enumerate(ports, 2)]
    real.eventually(lambda: bool(weed.admin("cluster/status", 2).get("Leader")))
    time.sleep(30)
    leader = weed.admin("cluster/status", 2)["Leader"].split(":")[0]
    hosts = re.findall("'PublicUrl': '([0-9.]+)", str(weed.admin("dir/status", 2)))
    print(f"ports of the masters {ports}: the leader {leader} knows the volume servers {hosts}")
    assert all(server.poll() is None for server in servers)
    weed.clean(*servers)
    return sorted("own" if host == leader else "other" for host in hosts)


raise SystemExit(outcome([9333, 9334, 9335]) != ["other", "other", "own"] or outcome([9333, 9333, 9333]) != ["own"])
