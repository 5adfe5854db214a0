#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Without -resumeState, NewRaftServer deletes the highest volume id. If the server with that volume is away, the
master gives the id to a new volume. It then names both as replicas, and each lacks the files of the other."""
import real
import seaweedfs as weed


def outcome(options: str) -> dict[str, dict[int, int]]:
    processes = [weed.master(options=options), weed.volume(1)]
    files = {"first": weed.assign()}
    assert weed.ask(1, "PUT", files["first"], b"first")[0] == 201
    real.kill(*processes)
    processes = [weed.master(options=options), weed.volume(2)]
    files["second"] = weed.assign()
    assert weed.ask(2, "PUT", files["second"], b"second")[0] == 201
    processes.append(weed.volume(1))

    def holders(file: str) -> list[int]:
        return sorted(int(place["url"][-1]) for place in weed.admin(f"dir/lookup?volumeId={file}").get("locations", []))

    real.eventually(lambda: 1 in holders(files["first"]))
    reads = {name: {server: weed.ask(server, "GET", file)[0] for server in holders(file)}
             for name, file in files.items()}
    print(f"options {options!r}; ids", *files.values(), f"and GET at the servers that the master names: {reads}")
    weed.clean(*processes)
    return reads


raise SystemExit(outcome("-resumeState") != {"first": {1: 200}, "second": {2: 200}}
                 or outcome("") != {"first": {1: 200, 2: 404}, "second": {1: 404, 2: 200}})
