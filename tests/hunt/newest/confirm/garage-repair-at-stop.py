#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Garage panics if an open connection asks for a repair while the node shuts down.
BackgroundRunner::spawn_worker expects a queue that the shutdown has closed."""
import contextlib
import http.client
import time
from pathlib import Path

import garage


def outcome(late: bool) -> tuple[int, bool]:
    server = garage.launch(1, copies=1)
    garage.connect(1)
    connection = http.client.HTTPConnection("127.0.0.1:3903")
    connection.request("GET", "/health")
    connection.getresponse().read()
    if late:
        server.terminate()
        time.sleep(1)
    with contextlib.suppress(OSError):
        connection.request("POST", "/v2/LaunchRepairOperation?node=self", '{"repairType": "blocks"}',
                           {"Authorization": "Bearer test"})
        connection.getresponse().read()
    connection.close()
    server.terminate()
    status, seen = server.wait(), "Could not put worker in queue" in Path("n1.log").read_text()
    print(f"after SIGTERM: {late}; exit status {status}; panic: {seen}")
    return status, seen


raise SystemExit(outcome(False) != (0, False) or outcome(True) != (-6, True))
