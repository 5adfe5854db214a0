#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Garage lists an object whose deletion it has acknowledged, if one of three nodes was down at that time."""
import sys
import time

import garage
import real


def listed_after_deletion(down: bool) -> bool:
    servers = {node: garage.launch(node) for node in (1, 2, 3)}
    garage.set_up(1, 2, 3)
    assert garage.s3(1, "PUT", "/key", "bytes")[0] == 200
    time.sleep(1)
    if down:
        real.kill(servers[3])
    deletion = garage.s3(1, "DELETE", "/key")[0]
    time.sleep(1)
    real.kill(servers[3])
    servers[3] = garage.launch(3)
    garage.connect(1, 2, 3)
    listed = "<Key>key</Key>" in garage.s3(3, "GET", "?list-type=2")[1]
    print(f"node 3 down during DELETE: {down}; DELETE {deletion}; listed: {listed}; GET {garage.s3(3, 'GET', '/key')[0]}")
    real.kill(*servers.values())
    real.shell("rm -r n?")
    return deletion == 204 and listed


sys.exit(listed_after_deletion(False) or not listed_after_deletion(True))
