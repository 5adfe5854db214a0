#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Fetches the server of a finding, and runs its scenario and its control. Start it in a build folder.
Exits with 0 only if each seed shows the bug, and passes in the control."""
import argparse
import re
import subprocess
import sys
from pathlib import Path

sys.dont_write_bytecode = True
import hunt


def show(scenario: Path, seeds: int, out: Path) -> bool:
    folder, good = out / scenario.stem.split("-")[0], True
    head = dict(re.findall(r"^# (\w+): (.*)", scenario.read_text(), re.M))
    hunt.prepare(scenario, folder)
    for seed in map(str, range(1, seeds + 1)):
        run = [hunt.SEEDBED, "run", folder / scenario.name, "--seed", seed]
        keep = ["--out", folder / scenario.stem] if seed == "1" else ["--no-out"]
        bug, control = (subprocess.run(run + words, stdout=subprocess.PIPE, text=True)
                        for words in (keep, ["--no-out", "--set", head["Control"]]))
        shown, passed = bug.returncode == 1 and head["Shows"] in bug.stdout, control.returncode == 0
        print(bug.stdout if seeds == 1 or not shown else "", "" if passed else control.stdout, sep="", end="")
        print(f"{scenario.stem}, seed {seed}: the bug {'shows' if shown else 'DOES NOT SHOW'};",
              f"the control ({head['Control']}) {'passes' if passed else 'FAILS'}", flush=True)
        good = good and shown and passed
    return good


parser = argparse.ArgumentParser(description=__doc__)
parser.add_argument("names", nargs="*", help="default: all")
parser.add_argument("--seeds", type=int, default=1, help="how many seeds")
parser.add_argument("--out", type=Path, default=Path("findings"), help="gets the servers and the run folders")
parser.add_argument("--from", dest="source", type=Path, default=hunt.HERE / "findings", help="the folder with scenarios")
options = parser.parse_args()
scenarios = {file.stem: file for file in sorted(options.source.glob("*.yaml"))}
if options.seeds < 1 or not scenarios or set(options.names) - set(scenarios):
    parser.error(f"expected at least one seed, and names among: {', '.join(scenarios)}")
try:
    sys.exit(not all([show(scenarios[name], options.seeds, options.out) for name in options.names or scenarios]))
except (OSError, subprocess.CalledProcessError) as error:
    sys.exit(f"show: {error}")
