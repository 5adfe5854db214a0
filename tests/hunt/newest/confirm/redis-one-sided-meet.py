#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After CLUSTER MEET, a node knows its peer, but the peer never learns of the node.
The peer gives up its own handshake after cluster-node-timeout, and the node sends no second MEET."""
import time

import real
from resp import Server


def outcome(seconds: float) -> list[int]:
    node, peer = [Server("cluster-enabled yes", "cluster-node-timeout 1000") for _ in range(2)]
    rule = f"pref 1 ipproto tcp dport {node.port + 10000} blackhole"  # The peer cannot connect to the node.
    real.shell(f"ip rule add {rule}")
    node(f"CLUSTER MEET 127.0.0.1 {peer.port}")
    time.sleep(seconds)
    real.shell(f"ip rule del {rule}")
    time.sleep(30)
    known = [server("CLUSTER NODES").count("@") for server in (node, peer)]
    print(f"cut off for {seconds} s: 30 s later, the two servers know {known} nodes")
    return known


real.shell("ip rule add pref 2 lookup local && ip rule del pref 0")
raise SystemExit(outcome(0.5) != [2, 2] or outcome(2) != [2, 1])
