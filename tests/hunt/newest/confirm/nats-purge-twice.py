#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A purge up to a deleted last message empties the block, but leaves its first sequence number. The next purge counts
the old messages again, and so removes messages beyond its bound. With one message for each subject, a later publish
then loops forever. There is no fault. The control deletes nothing."""
import jetstream
import real


def outcome(name: str, delete: bool) -> tuple[int, bool]:
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"{name}.*"], "max_msgs_per_subject": 1})
    for key in "abc":
        jetstream.call(f"{name}.{key}")
    if delete:
        jetstream.api(f"STREAM.MSG.DELETE.{name}", {"seq": 3})
    jetstream.api(f"STREAM.PURGE.{name}", {"seq": 3})
    for key in "def":
        jetstream.call(f"{name}.{key}")
    jetstream.api(f"STREAM.PURGE.{name}", {"seq": 5})
    kept = jetstream.api(f"STREAM.INFO.{name}")["state"]["messages"]
    hangs = jetstream.loops(server, *(f"{name}.{key}" for key in "efef"))
    print(f"{name}: a purge below 5 keeps {kept} of the messages 5 and 6; a later publish loops: {hangs}")
    return kept, hangs


server = jetstream.start(real.isolate(), 1)
raise SystemExit(outcome("control", False) != (2, False) or outcome("test", True) != (0, True))
