#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""`weed server` sends to itself the calls for another host that has the same port. So its volume server never joins that host's master."""
import sys
import time

import real
import seaweedfs as weed


def joined(ports: list[int]) -> int:
    peers = ",".join(f"127.0.0.{host}:{port}" for host, port in enumerate(ports, 1))
    servers = [real.start(  # Each host has its own /tmp for the Unix sockets.
        f"unshare --mount sh -c 'mount -t tmpfs none /tmp; mkdir v{host}; exec ./weed server -dir v{host} -ip 127.0.0.{host}"
        f" -master.port {port} -volume.port {port - 1000} -master.peers {peers} -master.raftHashicorp -master.telemetry=false'")
        for host, port in enumerate(ports, 1)]
    real.eventually(lambda: weed.admin("cluster/status").get("Leader"))
    time.sleep(30)
    count = str(weed.admin("dir/status")).count("PublicUrl")
    print(f"ports of the masters {ports}: the leader knows {count} of 3 volume servers")
    weed.clean(*servers)
    return count


real.shell(f"cp {weed.WEED.split()[0]} weed")
sys.exit(joined([9333, 9334, 9335]) < 3 or joined([9333, 9333, 9333]) == 3)
