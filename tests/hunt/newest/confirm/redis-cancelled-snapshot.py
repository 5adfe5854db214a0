#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A shutdown cancels a migration that waits for its snapshot. If an earlier BGSAVE ends in the same tick,
checkChildrenDone still starts that snapshot, and the child fails an assertion in slotSnapshotSaveRio."""
import signal
import time

import real
from resp import Server, two_masters


def fails(same_tick: bool) -> bool:
    source, target = two_masters()
    replica = Server("cluster-enabled yes")
    replica(f"CLUSTER MEET 127.0.0.1 {source.port}")
    real.eventually(lambda: "OK" in replica(f"CLUSTER REPLICATE {source('CLUSTER MYID')}"))
    real.eventually(lambda: replica.log("with success") and source("SET b 1", "WAIT 1 1000") == 1)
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
    return bool(source.log("asmManager->tasks"))


raise SystemExit(fails(False) or not fails(True))
