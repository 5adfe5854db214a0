#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A stream keeps one message for each subject, as a key-value bucket does. The limit removes the old message without
a tombstone. If the new message is deleted, the old one is back after kill -9. The control stops in good order."""
import signal

import jetstream
import real


def subjects_after(end: signal.Signals) -> dict[str, int]:
    server, name = jetstream.start(env, 1), end.name
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"{name}.*"], "max_msgs_per_subject": 1})
    jetstream.call(f"{name}.other", "stays")
    jetstream.call(f"{name}.key", "old")
    jetstream.call(f"{name}.key", "new")
    jetstream.api(f"STREAM.PURGE.{name}", {"filter": f"{name}.key"})
    before = jetstream.api(f"STREAM.INFO.{name}", {"subjects_filter": ">"})["state"]["subjects"]
    server.send_signal(end)
    server.wait()
    server = jetstream.start(env, 1)
    after: dict[str, int] = jetstream.api(f"STREAM.INFO.{name}", {"subjects_filter": ">"})["state"]["subjects"]
    real.kill(server)
    print(f"the subjects are {before} before {name}, and {after} after it")
    return after


env = real.isolate()
raise SystemExit(len(subjects_after(signal.SIGTERM)) != 1 or len(subjects_after(signal.SIGKILL)) != 2)
