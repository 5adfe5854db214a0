#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A consumer waits for two acknowledgements, and a purge of another subject (or a rollup) removes the later message.
consumer.purge moves the floor of the acknowledgements past both. After the next acknowledgement, the earlier message
counts as done, and never comes again. There is no fault. The control deletes the later message instead."""
import contextlib
import time

import jetstream
import real


def delivered_again(name: str, removal: str, body: dict[str, object]) -> list[bytes]:
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "subjects": [f"{name}.*"]})
    jetstream.add_consumer(name)
    pull, again = f"$JS.API.CONSUMER.MSG.NEXT.{name}.reader", []
    for letter in "abc":
        jetstream.call(f"{name}.{letter}", letter)
    assert [jetstream.request(pull)[1] for _ in range(2)] == [b"a", b"b"]
    jetstream.api(f"{removal}.{name}", body)
    reply, last = jetstream.request(pull)
    assert last == b"c"
    jetstream.request(reply, "+ACK")
    time.sleep(3)  # The consumer waits 2 s for an acknowledgement.
    with contextlib.suppress(TimeoutError):
        again.append(jetstream.request(pull, seconds=10)[1])
    assert jetstream.api(f"STREAM.MSG.GET.{name}", {"seq": 1})
    floor = jetstream.api(f"CONSUMER.INFO.{name}.reader")["ack_floor"]["stream_seq"]
    print(f"{removal}: message a is stored and not acknowledged; {again} come again, and the floor is {floor}")
    return again


server = jetstream.start(real.isolate(), 1)
control = delivered_again("control", "STREAM.MSG.DELETE", {"seq": 2})
raise SystemExit(0 if control == [b"a"] and delivered_again("test", "STREAM.PURGE", {"filter": "test.b"}) == [] else 1)
