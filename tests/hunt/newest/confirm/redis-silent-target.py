#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The source of a migration has no timeout while it waits for the target's second connection.
If the target loses power then, the source keeps the task, and refuses other migrations for over a minute."""
import time

import real
from resp import two_masters


def fails(silent: bool) -> bool:
    source, target = two_masters("repl-timeout 3")
    log = f"{target.port}.log"
    strace = real.start(f"strace -p {target.process.pid} -e trace=connect -e inject=connect:signal=STOP:when=2", log)
    real.eventually(lambda: target.log("attached"))
    target("CLUSTER MIGRATION IMPORT 3300 3300", seconds=1)
    real.eventually(lambda: target.log("stopped by SIGSTOP"), 10)
    time.sleep(0.5)
    if silent:  # As at a power loss, the target's kernel forgets its connections and tells nobody.
        real.shell("sysctl -q net.ipv4.tcp_orphan_retries=1 && ip link set lo down")
    real.kill(target.process, strace)
    real.eventually(lambda: not real.shell("ss -Ht state fin-wait-1"))
    real.shell("ip link set lo up")
    assert target.start()
    time.sleep(60 if silent else 3)
    target("CLUSTER MIGRATION IMPORT 4000 4000")
    time.sleep(3)
    moved = bool(target.log("completed for slots: 4000"))
    print(f"silent {silent}: another slot moves: {moved};", source("CLUSTER MIGRATION STATUS ALL")[0][10:12])
    return not moved


raise SystemExit(fails(False) or not fails(True))
