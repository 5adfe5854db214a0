#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If a client gives up just before Garage acknowledges a PUT, the key has neither its old object nor the new one.
The replicas have dropped the old version, and the cleanup of save_stream then marks the new one as aborted.
Objects below 3 KiB, the control, are written in one step."""
import random
import time

import garage

servers = [garage.launch(node) for node in (1, 2, 3)]
garage.set_up(1, 2, 3)


def outcome(size: int) -> list[int]:
    for attempt in range(1, 201):
        begun = time.monotonic()
        assert garage.s3(1, "PUT", f"/{size}", f"old{attempt:{size}}")[0] == 200
        patience = 0.001 + random.random() * (time.monotonic() - begun)
        status = garage.s3(1, "PUT", f"/{size}", f"new{attempt:{size}}", patience)[0]
        time.sleep(0.2)
        if garage.s3(1, "GET", f"/{size}")[0] != 200:
            time.sleep(5)
            reads = [garage.s3(node, "GET", f"/{size}")[0] for node in (1, 2, 3)]
            print(f"{size} bytes, attempt {attempt}: second PUT {status or 'timed out'}; GET at each node {reads}")
            return [status, *reads]
    print(f"{size} bytes: the object is there after each of {attempt} attempts")
    return []


raise SystemExit(outcome(1000) != [] or outcome(10000) != [0, 404, 404, 404])
