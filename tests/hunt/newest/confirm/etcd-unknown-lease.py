#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A leader that is cut off leads on for up to two election timeouts, and LeaseRenew answers from its own state.
It says that a lease of its successor has ended. The control is a follower's answer for the same lease."""
import re
import time

import real
from etcd import ask, ask_once, launch, leads

servers = {node: launch(node) for node in (1, 2, 3)}


def outcome() -> list[str | None]:
    for node in servers:
        ask(node, "kv/range", key="AA==")
    old = real.eventually(lambda: next(filter(leads, servers), 0))
    time.sleep(2)
    others = sorted(servers.keys() - {old})
    ends = re.findall(rf"([\d.]+):(\d+) .*pid={servers[old].pid},", real.shell("ss -Htnp dport = :2380"))
    rules = [f"-A INPUT -p tcp -{side} {address} --{side}port {port} -j DROP"
             for address, port in [*ends, (f"127.0.0.{old}", 2380)] for side in "sd"]
    real.shell("iptables-restore <<END\n" + "\n".join(["*filter", *rules, "COMMIT", "END"]))
    lease = ask(real.eventually(lambda: next(filter(leads, others), 0)), "lease/grant", TTL="600")["ID"]
    answers = [ask_once(node, "lease/keepalive", ID=lease) for node in (old, *others)]
    lives = [answer["result"].get("TTL", "0") if "result" in answer else None for answer in answers]
    print("seconds that the lease has left, by the old leader and by the others:", lives)
    real.shell("iptables -F")
    return lives


raise SystemExit(not any(outcome() == ["0", "600", "600"] for _ in range(30)))
