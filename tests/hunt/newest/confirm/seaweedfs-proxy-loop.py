#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Two volume servers have lost a volume, and each remembers that the other has it. They pass one GET back and forth
until they have no more ports, because proxyReqToTargetServer also passes on a request that has proxied=true."""
import real
import seaweedfs as weed

real.shell("sysctl -q net.ipv4.ip_local_port_range='40000 40499'")  # Ends the loop before it needs much memory.


def outcome(moves: int) -> tuple[int, int]:
    processes = [weed.master("001"), weed.volume(1), weed.volume(2)]
    file = weed.assign()
    for server in 1, 2:  # A write makes the server look up the volume.
        assert weed.ask(server, "PUT", file, b"bytes")[0] in (201, 204)
    processes += [weed.volume(3), weed.volume(4)]
    for server in range(1, moves + 1):
        weed.shell(f"volume.move -volumeId 1 -source 127.0.0.1:808{server} -target 127.0.0.1:808{server + 2}")
    assert weed.ask(3, "GET", file) == (200, b"bytes")
    answer = real.shell(f"curl -si -m 60 http://127.0.0.1:8081/{file}")
    status, hops = int(answer.split()[1]), answer.count("X-Amz-Request-Id")  # Each server adds this header.
    print(f"replicas moved: {moves}; GET at server 1 gives {status} after {hops} hops")
    assert status == 200 or real.shell("grep -l 'cannot assign requested address' v?.log")
    weed.clean(*processes)
    return status, hops


assert outcome(1) == (200, 2)
status, hops = outcome(2)
raise SystemExit(status != 500 or hops < 500)
