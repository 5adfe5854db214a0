#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A consumer with one replica reads a stream with three, as it also does while a stream shrinks. After a power loss,
addConsumerWithAssignmentAndMode sets it back to the last message in the stream's blocks, before the Raft log has
restored the others. So messages come again whose acknowledgements were on the disk. The control has three replicas."""
import contextlib
import time

import jetstream
import real


def consume(stream: str) -> list[int]:
    """Returns the numbers of the waiting messages, whose acknowledgements the server has confirmed."""
    numbers = []
    with contextlib.suppress(TimeoutError):
        while True:
            reply, body = jetstream.request(f"$JS.API.CONSUMER.MSG.NEXT.{stream}.reader", {"expires": 2 * 10**9})
            if not body:
                break
            jetstream.request(reply, "+ACK")
            numbers.append(int(body))
    return numbers


def after_power_loss(name: str, replicas: int) -> list[int]:
    real.mount_ext4(name)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    jetstream.api(f"STREAM.CREATE.{name}", {"name": name, "num_replicas": 3})
    config = {"durable_name": "reader", "ack_policy": "explicit", "num_replicas": replicas}
    jetstream.api(f"CONSUMER.CREATE.{name}.reader", {"stream_name": name, "config": config})
    for number in range(1, 6):
        jetstream.call(name, str(number))
    assert consume(name) == [1, 2, 3, 4, 5]
    time.sleep(1)
    real.lose_power(name, *servers)
    servers = [jetstream.start(env, node, 3, name) for node in (1, 2, 3)]
    jetstream.state_at(name, "n1")
    assert jetstream.call(name, "6")["seq"] == 6
    real.eventually(lambda: int(jetstream.api(f"CONSUMER.INFO.{name}.reader")["num_pending"]))
    numbers = consume(name)
    real.kill(*servers)
    print(f"{name}: 1 to 5 were acknowledged before the power loss; after it, the consumer gets {numbers}")
    return numbers


env = real.isolate()
seen = after_power_loss("control", 3) == [6] and after_power_loss("test", 1) == [1, 2, 3, 4, 5, 6]
print(line := real.shell("cat n?.log | grep 'delivered sequence 5 past last stream sequence' || true"))
raise SystemExit(0 if seen and line else 1)
