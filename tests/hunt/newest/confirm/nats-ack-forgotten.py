#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A consumer with one replica confirms acknowledgements before it writes them, even with sync_interval: always.
After kill -9 it delivers those messages again. The control waits a second before the kill."""
import time

import jetstream
import real


def repeated(stream: str, pause: float) -> int:
    server = jetstream.start(env, 1)
    jetstream.api(f"STREAM.CREATE.{stream}", {"name": stream})
    jetstream.add_consumer(stream)
    for number in range(10):
        jetstream.call(stream, str(number))
    pull = f"$JS.API.CONSUMER.MSG.NEXT.{stream}.reader"
    for _ in range(10):
        jetstream.request(jetstream.request(pull)[0], "+ACK")  # returns with the server's confirmation
    time.sleep(pause)
    real.kill(server)
    server = jetstream.start(env, 1)
    jetstream.api(f"CONSUMER.INFO.{stream}.reader")
    again = set()
    try:
        while True:
            reply, body = jetstream.request(pull, seconds=4)
            jetstream.request(reply, "+ACK")
            again.add(int(body))
    except TimeoutError:
        real.kill(server)
    print(f"kill -9 {pause} s after 10 confirmed acknowledgements: {sorted(again)} come again")
    return len(again)


env = real.isolate()
raise SystemExit(0 if repeated("control", 1) == 0 and repeated("test", 0) > 0 else 1)
