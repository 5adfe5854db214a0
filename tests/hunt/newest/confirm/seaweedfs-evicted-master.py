#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With -raftHashicorp, the leader removes a master that is away. OnPeerUpdate adds it again only if the leader's own
client sees it return. If the master returns before that client has connected, it stays outside and assigns no ids."""
import json
import signal
import time
from typing import Any

import real
import seaweedfs as weed


def ask(number: int, path: str) -> Any:
    return json.loads(real.request("GET", f"http://127.0.0.1:933{number}/{path}")[1])


def stays_out(election: bool) -> bool:
    masters = {number: weed.peer(number, "-raftHashicorp") for number in (1, 2, 3)}
    real.shell("mkdir v1")
    server = real.start(f"{weed.WEED} volume -ip 127.0.0.1 -port 8081 -dir v1 -master {weed.PEERS}", "v1.log")
    leader = int(real.eventually(lambda: str(ask(1, "cluster/status").get("Leader", "")))[13])
    follower, away = masters.keys() - {leader}
    real.eventually(lambda: real.logged(f"m{leader}.log", f"+ client .master@127.0.0.1:933{away}"))
    time.sleep(5)
    real.kill(masters[away])
    real.eventually(lambda: real.logged(f"m{leader}.log", "remove raft server"))
    time.sleep(1)
    if election:
        masters[follower].send_signal(signal.SIGSTOP)
        time.sleep(7)
    masters[away] = weed.peer(away, "-raftHashicorp")
    time.sleep(1)
    masters[follower].send_signal(signal.SIGCONT)
    time.sleep(45)
    served = {number: "fid" in ask(number, "dir/assign") for number in (leader, follower, away)}
    print(f"master {away} returns during an election: {election}; 45 s later, the masters assign ids: {served}")
    assert served[away] == any(real.logged(f"m{number}.log", "adding new raft server") for number in masters)
    weed.clean(server, *masters.values())
    return list(served.values()) == [True, True, False]


raise SystemExit(stays_out(False) or not any(stays_out(True) for _ in range(5)))
