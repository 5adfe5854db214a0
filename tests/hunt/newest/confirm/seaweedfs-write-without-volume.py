#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A volume server that no longer has a volume acknowledges writes to it, and stores nothing.
ReplicatedWrite skips the local write without an error."""
import time

import seaweedfs as weed


def outcome(command: str) -> set[tuple[int, bytes]]:
    servers = [weed.master("001"), weed.volume(1), weed.volume(2)]
    file = weed.assign()
    volume = file.split(",")[0]
    assert weed.ask(1, "PUT", file, b"old")[0] == 201
    servers.append(weed.volume(3))
    weed.shell(command.format(volume))
    time.sleep(6)
    assert weed.ask(1, "PUT", file, b"new")[0] == 201
    places = [int(place["url"][-1]) for place in weed.admin(f"dir/lookup?volumeId={volume}")["locations"]]
    reads = {server: weed.ask(server, "GET", file) for server in places}
    print(f"{command.format(volume)}: GET at the servers that the master names: {reads}")
    weed.clean(*servers)
    return set(reads.values())


OLD, NEW = (200, b"old"), (200, b"new")
assert outcome("volume.list") == {NEW} and outcome("ec.encode -volumeId {} -force") == {OLD}
raise SystemExit(outcome("volume.move -volumeId {} -source 127.0.0.1:8082 -target 127.0.0.1:8083") != {OLD, NEW})
