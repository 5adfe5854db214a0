#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With -raftHashicorp, calls between masters have no deadline, and NewHashicorpRaftServer sets no keepalive of gRPC.
If a follower loses power before it answers the leader, the leader sends it nothing more. It then assigns no ids."""
import json
import signal
import time
from typing import Any

import real
import seaweedfs as weed


def ask(number: int, path: str) -> Any:
    return json.loads(real.request("GET", f"http://127.0.0.1:933{number}/{path}")[1])


def outcome(pause: bool) -> list[bool]:
    masters = {number: weed.peer(number, "-raftHashicorp") for number in (1, 2, 3)}
    real.shell("mkdir v1")
    server = real.start(f"{weed.WEED} volume -ip 127.0.0.1 -port 8081 -dir v1 -master {weed.PEERS}", "v1.log")
    leader = int(real.eventually(lambda: str(ask(1, "cluster/status").get("Leader", "")))[13])
    follower, away = masters.keys() - {leader}
    real.eventually(lambda: "fid" in ask(away, "dir/assign"))
    real.eventually(lambda: real.logged(f"m{leader}.log", f"+ client .master@127.0.0.1:933{away}"))
    if pause:  # The kernel acknowledges the leader's calls, until the leader waits for their answers.
        masters[away].send_signal(signal.SIGSTOP)
        time.sleep(5)
    # As at a power loss, nobody learns that the connections end. The other masters must still reach each other.
    real.shell("sysctl -q net.ipv4.tcp_orphan_retries=1")
    real.shell("for flag in FIN RST; do iptables -A INPUT -p tcp --tcp-flags $flag $flag -j DROP; done")
    real.kill(masters[away])
    real.eventually(lambda: not real.shell("ss -Ht state fin-wait-1"))
    # A new stream to the leader must wait for the end of the old one, or the bug empty-messages floods it.
    real.shell(f"iptables -F; iptables -A INPUT -p tcp --syn --dport 1933{leader} -j DROP")
    masters[away] = weed.peer(away, "-raftHashicorp")
    real.eventually(lambda: real.logged(f"m{leader}.log", f"- client .master@127.0.0.1:933{away}"))
    real.shell("iptables -F")
    time.sleep(40)
    served = {number: "fid" in ask(number, "dir/assign") for number in (leader, follower, away)}
    print(f"master {away} pauses before it loses power: {pause}; 40 s later, the masters assign ids: {served}")
    print(real.shell(f"ss -Htnop state established dport = :1933{away} | grep pid={masters[leader].pid}, || true"))
    assert pause == (not ask(away, "cluster/status").get("Leader"))
    assert not pause or not any(real.logged(f"m{number}.log", "remove raft server") for number in masters)
    weed.clean(server, *masters.values())
    return list(served.values())


raise SystemExit(outcome(False) != [True, True, True] or outcome(True) != [True, True, False])
