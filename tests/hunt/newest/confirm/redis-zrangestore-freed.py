#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""With key-memory-histograms, ZRANGESTORE onto its own source measures the freed source, and Redis dies."""
import random

from resp import Server


def outcome(suffix: str) -> str:
    server = Server("key-memory-histograms yes", "zset-max-listpack-entries 3")
    random.seed(1)
    for _ in range(5000):  # The crash depends on the next use of the freed memory.
        key = "{c}z" + "2" * random.choice([1, 1, 5, 12, 30])
        commands = [f"ZADD {key} " + " ".join(f"{n} m{n}" for n in range(random.randint(1, 6)))]
        commands += random.choice([[], [f"PEXPIRE {key} 100000"]])
        commands += random.choice([[], ["SET {c}o 1"], ["DEL {c}o"]])
        ranges = [random.choice(["1 3", "-2 -4", "0 1"]) for _ in range(random.randint(1, 2))]
        server(*commands, *(f"ZRANGESTORE {key}{suffix} {key} {part}" for part in ranges))
    print(f"suffix of the target {suffix!r}:", result := server.log("(zrangeGenericCommand") or str(server("PING")))
    return result


raise SystemExit(outcome("-other") != "PONG" or "(zrangeGenericCommand" not in outcome(""))
