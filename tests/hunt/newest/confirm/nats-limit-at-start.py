#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A nearly empty stream with max_bytes and one message for each subject loses messages at kill -9. The start counts the
messages that newer ones have replaced, and removes the oldest to meet max_bytes. The control stops in good order."""
import signal

import jetstream
import real


def subjects_after(end: signal.Signals) -> int:
    server, name = jetstream.start(env, 1), end.name
    config = {"name": name, "subjects": [f"{name}.>"], "max_msgs_per_subject": 1, "max_bytes": 100_000}
    jetstream.api(f"STREAM.CREATE.{name}", config)
    for number in range(20):
        jetstream.call(f"{name}.constant{number}", "value")
        for _ in range(10):
            jetstream.call(f"{name}.changing", "x" * 1000)
    before = jetstream.api(f"STREAM.INFO.{name}")["state"]
    server.send_signal(end)
    server.wait()
    server = jetstream.start(env, 1)
    after: int = jetstream.api(f"STREAM.INFO.{name}")["state"]["num_subjects"]
    real.kill(server)
    print(f"{before['num_subjects']} subjects with {before['bytes']} of 100000 bytes before {name}, {after} after it")
    return after


env = real.isolate()
raise SystemExit(0 if subjects_after(signal.SIGTERM) == 21 and subjects_after(signal.SIGKILL) < 21 else 1)
