#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The target of a migration has no timeout in asmCron while it waits for the source's first reply.
If the source loses power then, the target neither fails nor repeats the import for over a minute."""
import signal
import time

import real
from resp import two_masters


def outcome(silent: bool) -> object:
    source, target = two_masters("repl-timeout 3")
    source.process.send_signal(signal.SIGSTOP)
    target("CLUSTER MIGRATION IMPORT 3300 3300")
    real.eventually(lambda: "auth-reply" in target("CLUSTER MIGRATION STATUS ALL")[0], 10)
    time.sleep(0.5)
    (real.kill_silently if silent else real.kill)(source.process)
    assert source.start()
    time.sleep(60 if silent else 10)
    assert all("state:ok" in server("CLUSTER INFO") for server in (source, target))
    print(f"silent {silent}: the state of the import is", state := target("CLUSTER MIGRATION STATUS ALL")[0][11])
    real.kill(source.process, target.process)
    return state


raise SystemExit(outcome(False) != "completed" or outcome(True) != "auth-reply")
