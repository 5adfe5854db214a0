#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Garage lists an object whose deletion it has acknowledged, if one of three nodes was down at that time.
For handle_list, each replica filters out its deletion markers before the merge, so none meets the stale entry."""
import time

import garage
import real


def outcome(down: bool) -> tuple[int, bool, int]:
    servers = {node: garage.launch(node) for node in (1, 2, 3)}
    garage.set_up(1, 2, 3)
    assert garage.s3(1, "PUT", "/key", "bytes")[0] == 200
    time.sleep(1)
    if down:
        real.kill(servers[3])
    assert garage.s3(1, "DELETE", "/key")[0] == 204
    time.sleep(1)
    real.kill(servers[3])
    servers[3] = garage.launch(3)
    garage.connect(1, 2, 3)
    status, text = garage.s3(3, "GET", "?list-type=2")
    result = status, "<Key>key</Key>" in text, garage.s3(3, "GET", "/key")[0]
    print(f"node 3 down during DELETE: {down}; status of the list, key listed, and status of GET: {result}")
    real.kill(*servers.values())
    real.shell("rm -r n?")
    return result


raise SystemExit(outcome(False) != (200, False, 404) or outcome(True) != (200, True, 404))
