#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Revoke holds the lessor's lock while it commits, so a stalled disk also stops the search for expired leases.
When the disk is back, the deposed leader ticks once, and ensureLeadership takes that for proof that it leads.
It then revokes a lease that its successor has renewed. In the control, no lease is revoked as the stall begins."""
import time

import real
from etcd import ask, ask_once, launch, leads

for folder in ("n1", "log"):
    real.mount_ext4(folder, "512M")
launch(1, "--wal-dir log/wal")
launch(2)
launch(3)


def renew(lease: str, seconds: float) -> bool:
    """Returns whether the lease still exists after this time."""
    end, renewed = time.monotonic() + seconds, 0.0
    while time.monotonic() < end:
        result = ask_once(2, "lease/keepalive", ID=lease).get("result")
        if result and "TTL" not in result:
            return False
        renewed = time.monotonic() if result else renewed
        time.sleep(0.2)
    assert renewed > end - 2, "the lease gets no renewals"
    return True


def survives(revoke: bool) -> bool:
    first = ask(1, "maintenance/status")["header"]["member_id"]
    while not leads(1):
        ask_once(real.eventually(lambda: next(filter(leads, (1, 2, 3)), 0)), "maintenance/transfer-leadership",
                 targetID=first)
    lease, other = (ask(1, "lease/grant", TTL=seconds)["ID"] for seconds in ("6", "600"))
    assert renew(lease, 1)
    try:
        real.shell("fsfreeze -f n1")
        if revoke:
            ask(2, "lease/revoke", ID=other)
            time.sleep(0.2)
        real.shell("fsfreeze -f log")
        ask_once(2, "kv/put", key="AA==")
        assert renew(lease, 9) and (leads(2) or leads(3))
    finally:
        real.shell("fsfreeze -u log; sleep 0.05; fsfreeze -u n1")
    alive = renew(lease, 3)
    print(f"a revocation in the stall: {revoke}; the renewed lease survives: {alive}")
    return alive


raise SystemExit(not (survives(False) and any(not survives(True) for _ in range(5))))
