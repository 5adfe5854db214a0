#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The source of a migration has no timeout while it waits for the target's second connection.
If the target loses power then, the source keeps the task, and refuses other migrations for over a minute."""
import time

import real
from resp import two_masters


def outcome(silent: bool) -> tuple[bool, object]:
    source, target = two_masters("repl-timeout 3")
    strace = real.trace(target.process, "-e trace=connect -e inject=connect:signal=STOP:when=2")
    target("CLUSTER MIGRATION IMPORT 3300 3300", seconds=1)
    real.eventually(lambda: real.logged(f"{target.process.pid}.strace", "stopped by SIGSTOP"), 10)
    time.sleep(0.5)
    (real.kill_silently if silent else real.kill)(target.process, strace)
    assert target.start()
    time.sleep(60 if silent else 3)
    target("CLUSTER MIGRATION IMPORT 4000 4000")
    time.sleep(3)
    moved, state = bool(target.log("completed for slots: 4000")), source("CLUSTER MIGRATION STATUS ALL")[0][11]
    print(f"silent {silent}: another slot moves: {moved}; the state of the source's task is {state}")
    return moved, state


raise SystemExit(outcome(False) != (True, "completed") or outcome(True) != (False, "wait-rdbchannel"))
