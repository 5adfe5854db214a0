#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Garage never syncs the files of its first start, despite both fsync settings. A power loss ruins the node."""
import re
import time
from pathlib import Path

import garage
import real


def outcome(sync: bool) -> tuple[bool, bool]:
    real.mount_ext4("n1")
    server = garage.launch(1, copies=1)
    garage.set_up(1)
    assert garage.s3(1, "PUT", "/key", "bytes")[0] == 200
    if sync:
        real.shell("sync -f n1")
    real.lose_power("n1", server)
    print(real.shell("wc -c n1/meta/node_key n1/meta/*_layout n1/data/garage-marker"), end="")
    server = garage.launch(1, copies=1)
    time.sleep(5)
    reasons = re.findall("Corrupt node_key file|Mismatched content for marker", Path("n1.log").read_text())
    print(f"sync: {sync}; exit status", status := server.poll(), reasons)
    real.kill(server)
    real.shell("umount n1 && rm -r n1 n1.img n1.log")
    return status is not None, bool(reasons)


raise SystemExit(outcome(True) != (False, False) or outcome(False) != (True, True))
