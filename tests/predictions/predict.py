#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Compares simulated figures with those of live nodes. Run it in the build folder."""
import argparse
import json
import os
import random
import re
import shutil
import subprocess
import sys
import tempfile
import threading
from concurrent.futures import ThreadPoolExecutor
from fnmatch import fnmatch
from pathlib import Path
from statistics import median

HERE = Path(__file__).resolve().parent
STORED = HERE / "live.txt"
DURATION, TIMEOUT = "10min", "30s"
SETTINGS = {"cluster": {"run_tasks": "on"}, "broker": {"durable": "yes"}}
NOT_FOR_SCRIPT = {"clients", "disk", "downlink"}  # settings of the scenario
FIO = ("fio --name=sync --rw=write --bs=4k --size=1g --runtime=10 --fdatasync=1 "
       "--thinktime=2ms --fallocate=none --unlink=1")
DISK = threading.Lock()  # one round at a time uses the real disk
Figures = dict[str, list[float]]  # the values of all rounds or seeds, by CASE.FIGURE


class Case:
    """A row of cases.txt."""

    def __init__(self, group: str, row: str) -> None:
        (self.name, self.program, self.count, self.delay, self.loss, self.uplink,
         figures, work, *settings) = row.split()
        assert self.delay.endswith("ms") and self.loss.endswith("%"), row
        self.group, self.figures = group, figures.split(",")
        self.client = {"work": work}
        self.nodes = {} if self.program == "swim" else {"election_timeout": "1..2s"}
        self.nodes |= SETTINGS.get(self.program, {})
        for key, value in (setting.split("=") for setting in settings):
            config = self.nodes if key.startswith("nodes.") else self.client
            config[key.removeprefix("nodes.")] = value

    def run(self, command: list[str], into: Figures) -> None:
        """Adds the figures that a command prints, or reports its failure."""
        done = subprocess.run(command, capture_output=True, text=True, check=False)
        found = dict(re.findall(r'figure_(\w+)"? ?[=:] ?(\d+)', done.stdout))
        if "clients" in self.client:
            found["rate"] = sum(map(int, re.findall(r'figure_rate"? ?[=:] ?(\d+)', done.stdout)))
        if self.client["work"] == "suspect":
            found = {"rate": int(count) * 10**6 // int(self.client["time"].removesuffix("s"))
                     for count in re.findall(r'false_suspicions"? ?[=:] ?(\d+)', done.stdout)}
        if done.returncode != 0 or not found:
            print(f"{self.name}: {command[0]} has failed:", done.stdout[:600], done.stderr,
                  sep="\n", file=sys.stderr)
            found = {}
        for figure in self.figures:
            into.setdefault(f"{self.name}.{figure}", []).append(int(found.get(figure, 0)) / 1e6)

    def measure(self, into: Figures) -> None:
        """Runs a live round. On a real disk, fio first measures the inputs of the simulation."""
        env = ["env", *(f"{k.upper()}={self.client.get(k, '')}" for k in ("clients", "downlink"))]
        if "disk" not in self.client:
            self.run(env + self.live(), into)
            return
        with DISK, tempfile.TemporaryDirectory(dir=Path.cwd()) as folder:
            job = json.loads(subprocess.check_output(
                f"chrt -r 1 {FIO} --output-format=json".split(), cwd=folder))["jobs"][0]
            for percent in 50, 99:
                into.setdefault(f"{self.name}.fio{percent}", []).append(
                    job["sync"]["lat_ns"]["percentile"][f"{percent}.000000"] / 1e6)
            self.run(env + [f"DATA={folder}"] + self.live(), into)

    def inputs(self, live: Figures) -> list[str]:
        """Returns the keys for clients, downlinks and a real disk."""
        keys = [f"clients.0.count={self.client.get('clients', 1)}"]
        if "downlink" in self.client:
            keys += [f"{host}.downlink={self.client['downlink']}" for host in ("nodes", "clients.0")]
        if f"{self.name}.fio50" in live:
            keys += [f"disk.{key}={median(live[f'{self.name}.{name}']):.3f}ms"
                     for key, name in (("sync", "fio50"), ("sync_p99", "fio99"))]
        return keys

    def live(self) -> list[str]:
        """Returns the command for a live round."""
        lines = [f"program = {self.program}", *(f"config.{k} = {v}" for k, v in self.nodes.items())]
        lines += ["log_probes = yes"] * (self.client["work"] == "suspect")
        return [str(HERE / "live.sh"), self.count, self.delay, self.loss, self.uplink,
                "\n".join(lines), str(HERE / "client.lua"), "--duration", DURATION,
                "--timeout", TIMEOUT, *(f"--config={k}={v}" for k, v in self.client.items())]

    def scenario(self) -> str:
        uplink = "" if self.uplink == "-" else f", uplink: {self.uplink}"
        loss = "" if self.loss == "0%" else f" loss {self.loss}"
        config = {k: v for k, v in self.client.items() if k not in NOT_FOR_SCRIPT}
        return f"""duration: {DURATION}
end_when: [clients]
nodes: {{count: {self.count}, program: {self.program}{uplink}, config: {json.dumps(self.nodes)}}}
network:
  links: delay {self.delay.replace(",", " ")}{loss}
disk: {{sync: 20 us, jitter: 0}} # tmpfs
clients:
  - {{script_file: client.lua, timeout: {TIMEOUT}{uplink}, config: {json.dumps(config)}}}
expect: {{may_idle: [clients.0.script]}}
"""


def rows(path: Path) -> list[str]:
    return [row for row in path.read_text().splitlines() if row and not row.startswith("#")]


def read_cases(patterns: list[str]) -> list[Case]:
    cases, group = [], ""
    for row in rows(HERE / "cases.txt"):
        if row.startswith("["):
            group = row.strip("[]")
        elif any(pattern == group or fnmatch(row.split()[0], pattern) for pattern in patterns):
            cases.append(Case(group, row))
    return cases


def measure(cases: list[Case], rounds: int) -> Figures:
    """Runs the cases side by side, because they mostly wait."""
    if subprocess.call("unshare -nm chrt -f 2 test -w /dev/net/tun".split()) != 0:
        print("live nodes need root, namespaces, real-time priority and TUN", file=sys.stderr)
        sys.exit(77)
    live: Figures = {}
    runs = cases * rounds
    random.shuffle(runs)  # so that the busy cases seldom meet
    print(f"{len(runs)} live runs of about a minute, four at a time for each core", flush=True)
    with ThreadPoolExecutor(4 * len(os.sched_getaffinity(0))) as pool:
        # After a failure, map() cancels the runs that have not begun.
        list(pool.map(lambda case: case.measure(live), runs))
    return live


def simulate(cases: list[Case], live: Figures, folder: Path, options: argparse.Namespace) -> Figures:
    simulated: Figures = {}
    shutil.copyfile(HERE / "client.lua", folder / "client.lua")
    for case in cases:
        path = folder / f"{case.name}.yaml"
        path.write_text(case.scenario())
        for seed in range(1, options.seeds + 1):
            case.run([options.seedbed, "run", str(path), "--no-out", "--json", f"--seed={seed}",
                      *(f"--set={setting}" for setting in case.inputs(live) + options.set)], simulated)
    return simulated


def spread(values: list[float]) -> str:
    return f"{median(values):9.1f} " + f"({min(values):.1f}..{max(values):.1f})".ljust(17)


def report(cases: list[Case], live: Figures, simulated: Figures, folder: Path) -> bool:
    """Prints each set, and writes pairs.csv. Returns True if all sets meet the aim."""
    good, pairs = True, ""
    for number, group in enumerate(dict.fromkeys(case.group for case in cases), 1):
        print(f"{group + ' set':28}{'live':>9}{'simulated':>27}{'ratio':>23}")
        names = [f"{c.name}.{figure}" for c in cases if c.group == group for figure in c.figures]
        near = far = 0
        for name in names:
            real, model = live.get(name, [0.0]), simulated[name]
            ratio = median(model) / median(real) if all(real + model) else 0
            is_near, is_far = 0.8 <= ratio <= 1.2, not 0.5 <= ratio <= 2
            near, far = near + is_near, far + is_far
            unit = "/s" if name.endswith(".rate") else "ms"
            mark = " no result" if not ratio else " FAR OFF" if is_far else "" if is_near else " off"
            print(f"{name:26}{unit}{spread(real)}{spread(model)}{ratio:5.2f}{mark}")
            pairs += f"{name},{number},{unit},{median(model)},{median(real)},{min(real)},{max(real)}\n"
        met = 5 * near >= 4 * len(names) and far == 0
        print(f"{'ok' if met else 'NO'}: {near} of {len(names)} within 20 % (aim: four of five), "
              f"{far} beyond a factor of 2 (aim: none)\n")
        good &= met
    (folder / "pairs.csv").write_text(pairs)
    return good


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    add = parser.add_argument
    add("cases", nargs="*", default=["*"], help="sets, cases, or patterns such as 'raft-*'")
    add("--live", type=int, default=0, metavar="ROUNDS", help="measure, instead of reading live.txt")
    add("--store", action="store_true", help="write the measured figures to live.txt")
    add("--seeds", type=int, default=3, help="simulated runs of each case (default: 3)")
    add("--seedbed", default="./seedbed", help="the simulator")
    add("--set", action="append", default=[], metavar="KEY=VALUE", help="change all scenarios")
    add("--out", type=Path, help="keep the scenarios in this folder, and draw predictions.svg")
    options = parser.parse_intermixed_args()
    cases = read_cases(options.cases)
    if not cases or options.seeds < 1 or options.store and options.live < 3:
        parser.error("expected a case of cases.txt, a seed, and for --store three live rounds")
    live = {name: [float(v) for v in values] for name, *values in map(str.split, rows(STORED))}
    if options.live:
        live |= measure(cases, options.live)
    if options.store:
        STORED.write_text("# SPDX-License-Identifier: Apache-2.0\n"
                          "# Live figures of each round, in ms or 1/s. README.md has the method.\n"
                          + "".join(f"{name:26}{''.join(f' {v:8.2f}' for v in sorted(values))}\n"
                                    for name, values in sorted(live.items())))
    with tempfile.TemporaryDirectory() as scratch:
        folder = options.out or Path(scratch)
        folder.mkdir(parents=True, exist_ok=True)
        good = report(cases, live, simulate(cases, live, folder, options), folder)
    if options.out:
        subprocess.run(["gnuplot", "-c", HERE / "predictions.gp", HERE / "../../plots", "svg"],
                       cwd=folder, check=True)
        (folder / "predictions.svg.partial").rename(folder / "predictions.svg")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
