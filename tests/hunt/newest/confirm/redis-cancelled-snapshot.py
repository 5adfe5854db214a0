#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A shutdown cancels a migration that waits for its snapshot. If an earlier BGSAVE ends in the same tick,
checkChildrenDone still starts that snapshot, and the child fails an assertion in slotSnapshotSaveRio."""
import signal
import time

import real
from resp import two_masters


def outcome(same_tick: bool) -> str:
    source, target = two_masters()
    replica = source.cluster_replica()
    replica.process.send_signal(signal.SIGSTOP)  # The shutdown will wait for this replica.
    source("SET b 2", "CONFIG SET rdb-key-save-delay 2000000", "BGSAVE")
    target("CLUSTER MIGRATION IMPORT 3300 3300")
    real.eventually(lambda: source.log("snapshot sync delayed"))
    if same_tick:
        source.process.send_signal(signal.SIGSTOP)
        time.sleep(3)
    source.process.terminate()
    source.process.send_signal(signal.SIGCONT)
    time.sleep(3)
    print(f"same tick {same_tick}:", source.log("==>") or "no assertion fails")
    return source.log("==>")


raise SystemExit(outcome(False) != "" or "'listLength(asmManager->tasks) == 1'" not in outcome(True))
