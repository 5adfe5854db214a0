#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Consul does not sync its file node-id. After a power loss soon after the first start, it does not start any more."""
import sys

sys.path.append(sys.path[0] + "/../newest/confirm")
import real

ENV = real.isolate()
KEY = "http://127.0.0.1:8500/v1/kv/a?raw"


def fails(folder: str, sync: bool) -> bool:
    command = (f"{ENV}/bin/consul agent -server -bootstrap -bind 127.0.0.1 -data-dir {folder} "
               "-hcl 'disable_update_check=true performance{raft_multiplier=1}'")
    real.mount_ext4(folder)
    server = real.start(command)
    real.eventually(lambda: real.request("PUT", KEY, b"1")[0] == 200)
    if sync:
        real.shell(f"sync {folder}/node-id")
    real.lose_power(folder, server)
    server = real.start(command, f"{folder}.log")
    real.eventually(lambda: server.poll() or real.request("GET", KEY) == (200, b"1"))
    print(f"sync {sync}: exit status {server.poll()}", real.logged(f"{folder}.log", "setup node ID"))
    real.kill(server)
    return bool(real.logged(f"{folder}.log", "uuid string is wrong length"))


raise SystemExit(fails("control", True) or not fails("bug", False))
