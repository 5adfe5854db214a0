#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A new leader of a consumer counts the waiting messages (streamNumPending) while one of them is deleted.
decStreamPending then subtracts that message a second time. Pulls with no_wait rely on the count, and never get the
newest message. That is a race, so the script has several rounds. The control deletes 1 s after the election."""
import contextlib
import time
from concurrent.futures import ThreadPoolExecutor

import jetstream
import real


def undelivered(name: str, overlap: bool) -> int:
    def info() -> dict[str, int]:
        return dict(jetstream.api(f"CONSUMER.INFO.{name}.reader"))

    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "num_replicas": 3})
    jetstream.add_consumer(name)
    for stored in range(1, 21):
        jetstream.call(name, "stays")
        numbers = [jetstream.call(name, "x" * 20_000)["seq"] for _ in range(40)]
        with ThreadPoolExecutor(8) as pool:
            election = pool.submit(jetstream.api, f"CONSUMER.LEADER.STEPDOWN.{name}.reader")
            if not overlap:
                election.result()
                info()
                time.sleep(1)
            list(pool.map(lambda seq: jetstream.call(f"$JS.API.STREAM.MSG.DELETE.{name}", {"seq": seq}), numbers))
        time.sleep(2)  # CONSUMER.INFO also corrects the count (checkNumPending), so it must not meet a deletion.
        if info()["num_pending"] < stored:
            break
    assert jetstream.api(f"STREAM.INFO.{name}")["state"]["messages"] == stored
    got = 0
    with contextlib.suppress(TimeoutError):
        while jetstream.request(f"$JS.API.CONSUMER.MSG.NEXT.{name}.reader", {"no_wait": True})[1]:
            got += 1
    print(f"{name}: the stream has {stored} messages, and pulls with no_wait get {got}")
    return stored - got


env = real.isolate()
servers = [jetstream.start(env, node, 3) for node in (1, 2, 3)]
raise SystemExit(0 if undelivered("control", False) == 0 and undelivered("test", True) > 0 else 1)
