#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""If a client gives up just before Garage acknowledges a PUT, the key has neither its old object nor the new one.
Objects below 3 KiB, the control, are written in one step."""
import random
import sys
import time

import garage

servers = [garage.launch(node) for node in (1, 2, 3)]
garage.set_up(1, 2, 3)


def lost(size: int) -> bool:
    for attempt in range(1, 201):
        begun = time.monotonic()
        assert garage.s3(1, "PUT", f"/{size}", f"old{attempt:{size}}")[0] == 200
        status = garage.s3(1, "PUT", f"/{size}", f"new{attempt:{size}}", 0.001 + random.random() * (time.monotonic() - begun))[0]
        time.sleep(0.2)
        if garage.s3(1, "GET", f"/{size}")[0] == 404:
            time.sleep(5)
            reads = [garage.s3(node, "GET", f"/{size}")[0] for node in (1, 2, 3)]
            print(f"{size} bytes, attempt {attempt}: first PUT 200; second PUT {status or 'timed out'}; GET at each node {reads}")
            return reads == [404] * 3
    print(f"{size} bytes: the object is there after each of {attempt} attempts")
    return False


sys.exit(lost(1000) or not lost(10000))
