#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If a PUT ends during its last step, Garage has neither the old object nor the new one.
A replica has dropped the old version, and the cleanup of save_stream then marks the new one as aborted.
If all replicas have dropped the old version, the key is gone.
Otherwise that version comes back without its list of blocks, and each GET breaks off."""
import signal
import subprocess
import time

import garage
import real

SMALL_BLOCKS = "block_size = 4096"
servers = {node: garage.launch(node, more=SMALL_BLOCKS) for node in (1, 2, 3)}
garage.set_up(*servers)


def outcome(paused: bool, event: str) -> str:
    """In the last step of a PUT at node 1, the other nodes are paused, or their answers are late."""
    assert garage.s3(1, "PUT", "/key", "o" * 10000)[0] == 200
    put = subprocess.Popen(garage.curl(1, "/key", "-T", "-"), stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
    assert put.stdin and put.stdout
    put.stdin.write(b"n" * 8192)
    time.sleep(2)
    if paused:
        for node in (2, 3):
            servers[node].send_signal(signal.SIGSTOP)
    else:
        real.shell("iptables -A INPUT -s 127.0.0.2/31 -d 127.0.0.1 -j DROP")
    put.stdin.close()
    time.sleep(1)
    if event == "the client gives up":
        real.kill(put)
    if event == "nodes 2 and 3 are killed":
        real.kill(servers[2], servers[3])
    time.sleep(1)
    real.shell("iptables -F")
    for node in (2, 3):
        servers[node].send_signal(signal.SIGCONT)
        if servers[node].poll():
            servers[node] = garage.launch(node, more=SMALL_BLOCKS)
    garage.connect(*servers)
    for _ in range(2):  # The first reads bring the replicas up to date.
        time.sleep(6)
        reads = [garage.s3(node, "GET", "/key") for node in servers]
    listed = "<Size>10000<" in garage.s3(1, "GET", "")[1]
    print(f"paused: {paused}; {event}: PUT {put.stdout.read()[-3:].decode() or 'has no answer'};",
          f"old size listed: {listed}; status and bytes of GET:", [(status, len(body)) for status, body in reads])
    if listed and set(reads) <= {(200, ""), (200, "o" * 4096)}:
        return "cut short"
    if all(status == 404 for status, _ in reads):
        return "gone"
    return "new" if set(reads) == {(200, "n" * 8192)} else "other"


raise SystemExit(any(outcome(paused, "the client waits") != "new" for paused in (False, True))
                 or outcome(False, "the client gives up") != "gone"
                 or not all(any(outcome(True, event) == "cut short" for _ in range(5))
                            for event in ("the client gives up", "nodes 2 and 3 are killed")))
