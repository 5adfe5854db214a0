#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares what Raft serves in drawn settings with the capacity of links and disks.

A setting passes if the cluster serves 85 % of the smaller of its load and its
capacity. Up to a load of 0.7, a follower that was away must also catch up within
twice the time that the spare capacity needs, ten round trips and a second.
The load begins at once, so each run includes the slow start of its connections."""
import argparse
import itertools
import json
import math
import random
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any

ENTRY = 64  # bytes beside the value, in a message or on the disk
PACKET = (1448 + 66) / 1448  # the share of headers
SHARE = 0.85
AWAY = 10.0  # seconds


@dataclass(frozen=True)
class Setting:
    nodes: int
    uplink: float  # bytes per second
    round_trip: float  # seconds
    disk: float  # bytes per second
    sync: float  # seconds
    value: int  # bytes
    load: float  # as a share of the capacity

    @property
    def by_link(self) -> float:
        return self.uplink / ((self.nodes - 1) * (self.value + ENTRY) * PACKET)

    @property
    def capacity(self) -> float:
        return min(self.by_link, self.disk / (self.value + ENTRY))

    def __str__(self) -> str:
        return (f"{self.nodes} nodes, links {self.uplink / 125e3:.0f} Mbit,"
                f" round trip {self.round_trip * 1e3:.1f} ms, disks {self.disk / 125e3:.0f} Mbit"
                f" and {self.sync * 1e3:.1f} ms, values {self.value} B,"
                f" load {self.load:.2f} of {self.capacity:.0f}/s")


def draw(seed: int) -> Setting:
    dice = random.Random(seed)

    def between(low: float, high: float) -> float:
        return math.exp(dice.uniform(math.log(low), math.log(high)))

    # Other capacities have too few writes to count, or too many to simulate.
    while True:
        setting = Setting(dice.choice([3, 5]), between(250e3, 125e6), between(1e-4, 0.3),
                          between(2e6, 500e6), between(1e-4, 0.01), int(between(64, 65536)),
                          between(0.3, 8))
        if 20 <= setting.capacity <= 3000:
            return setting


def scenario(setting: Setting, away: bool, seconds: float) -> dict[str, Any]:
    def time(seconds: float) -> str:
        return f"{round(seconds * 1e6)} us"

    election = max(0.15, 4 * setting.round_trip)
    start, rate = 1 + 6 * election, setting.load * setting.capacity
    # The follower gets the spare capacity of the leader's link, as far as its disk allows.
    spare = min((setting.by_link - rate) * (setting.nodes - 1),
                setting.disk / (setting.value + ENTRY) - rate)
    span = (AWAY + 2 * AWAY * rate / spare + 10 * setting.round_trip + 1 if away
            else seconds * max(1, 6 * setting.round_trip))
    fault = {"at": "1 ms", "kind": "kill", "nodes": f"n{setting.nodes}", "for": time(start + AWAY)}
    offered = min(4 * round(rate / 4), setting.capacity)
    return {
        "duration": time(start + span),
        "nodes": {"count": setting.nodes, "program": "raft-kv", "uplink": f"{setting.uplink:.0f} B/s",
                  "config": {"election_timeout": f"{time(election)}..{time(2 * election)}"}},
        "network": {"links": f"delay {round(setting.round_trip * 5e5)}us"},
        "disk": {"rate": f"{setting.disk:.0f} B/s", "sync": time(setting.sync)},
        "clients": [{"count": 4, "start": time(start), "rate": f"{rate / 4:.0f}/s", "keys": 100,
                     "value_size": f"{setting.value} B", "mix": {"write": 1},
                     "timeout": time(max(1, 10 * setting.round_trip)),
                     "config": {"retry": time(max(0.25, 4 * setting.round_trip))}}],
        "faults": {"timed": [fault] if away else []},
        "expect": ({"linearizable": False, "criteria": ["converged"]} if away else
                   {"linearizable": False, "operations": math.ceil(SHARE * offered * span)}),
    }


def run(seedbed: str, seed: int, text: dict[str, Any]) -> Any:
    done = subprocess.run([seedbed, "run", "/dev/stdin", "--no-out", "--json", f"--seed={seed}"],
                          input=json.dumps(text), capture_output=True, text=True, check=False)
    if done.returncode > 2:
        sys.exit(done.stderr)
    return json.loads(done.stdout)


def judge(seedbed: str, seed: int, seconds: float) -> bool:
    setting = draw(seed)
    text = scenario(setting, False, seconds)
    steady = run(seedbed, seed, text)
    share = SHARE * steady["metrics"]["operations_ok"] / text["expect"]["operations"]
    behind = (setting.load <= 0.7
              and run(seedbed, seed, scenario(setting, True, seconds))["verdict"] != "pass")
    good = steady["verdict"] == "pass" and not behind
    print(f"{'ok' if good else 'NO'} seed {seed}: serves {share:.0%}"
          f"{', stays behind' if behind else ''}; {setting}", flush=True)
    return good


def merge(values: list[Any]) -> Any:
    """Returns one tree, from which each seed chooses one of the equally shaped trees."""
    if all(value == values[0] for value in values):
        return values[0]
    if isinstance(values[0], dict):
        return {key: merge([value[key] for value in values]) for key in values[0]}
    if isinstance(values[0], list):
        return [merge(list(items)) for items in zip(*values, strict=True)]
    return {"choose": values, "with": "setting"}


def print_night(away: bool, seconds: float) -> None:
    cheap = (one for one in map(draw, itertools.count(1))
             if one.load * one.capacity * (one.value + 2000) < 3e6 and (one.load <= 0.7 or not away))
    tree = merge([scenario(one, away, seconds) for one in itertools.islice(cheap, 24)])
    print(f"# Made by tests/bench/pacing.py --night {'return' if away else 'load'}, from 24 drawn"
          " settings that are quick to simulate.\n")
    print("title:", "A follower that was away catches up in time" if away
          else "Raft serves most of its capacity at any load")
    for key, value in tree.items():
        print(f"{key}: {json.dumps(value)}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seedbed", nargs="?", default="seedbed")
    parser.add_argument("--seed", type=int, default=1, help="the first one")
    parser.add_argument("--count", type=int, default=100)
    parser.add_argument("--seconds", type=float, default=30, help="of load; more on long links")
    parser.add_argument("--night", choices=["load", "return"], help="only print this scenario")
    given = parser.parse_args()
    if given.night:
        print_night(given.night == "return", given.seconds)
        return
    with ThreadPoolExecutor(2) as pool:
        good = sum(pool.map(lambda seed: judge(given.seedbed, seed, given.seconds),
                            range(given.seed, given.seed + given.count)))
    print(f"{good} of {given.count} settings pass")


if __name__ == "__main__":
    main()
