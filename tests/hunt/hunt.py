#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sweeps the scenarios of this folder, and tells how soon each bug of seedbed-known.yaml is found.
Start it in a build folder. README.md describes it."""
import argparse
import collections
import contextlib
import math
import os
import re
import shutil
import signal
import sqlite3
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
SEEDBED = Path("seedbed").resolve()
KNOWN = "seedbed-known.yaml"
GO = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_LDFLAGS_ALLOW": "-Wl,-z,now"}
GO_MODULES = {"GOFLAGS": "-mod=mod", "CGO_ENABLED": "0"}


def needs(scenario: Path, source: str = "") -> list[str]:
    """Returns the packages from this source, by default those of the machine."""
    words = " ".join(re.findall("# Needs:(.*)", scenario.read_text())).split()
    return [word.rpartition("/")[2] for word in words if word.rpartition("/")[0] == source]


def missing_packages(scenario):
    ask = ["dpkg-query", "-W", "-f", "${db:Status-Status}"]
    return [name for name in needs(scenario)
            if subprocess.run(ask + [name], capture_output=True).stdout != b"installed"]


def unpack_unstable(names: list[str], env: Path) -> None:
    """Unpacks packages of Debian unstable from this machine's mirror, and installs nothing."""
    mirror = subprocess.check_output(["apt-get", "indextargets", "--no-release-info", "--format", "$(REPO_URI)"], text=True)
    with tempfile.TemporaryDirectory() as state:
        Path(state, "lists").mkdir()
        Path(state, "sources.list").write_text(f"deb {re.findall('.*/debian/$', mirror, re.M)[0]} unstable main\n")
        apt = ["apt-get", "-qq", f"-oDir::Etc::sourcelist={state}/sources.list", "-oDir::Etc::sourceparts=/dev/null",
               f"-oDir::State::lists={state}/lists", f"-oDir::Cache={state}", "-oAPT::Sandbox::User=root"]
        subprocess.run([*apt, "update"], check=True)
        subprocess.run([*apt, "download", *(f"{name}/unstable" for name in names)], cwd=state, check=True)
        for package in Path(state).glob("*.deb"):
            subprocess.run(["dpkg", "-x", package, env], check=True)


def prepare(scenario, folder):
    """Puts the scenario, the modules and the server, if it has one, into one folder."""
    folder.mkdir(parents=True, exist_ok=True)
    for file in [*HERE.glob("*.lua"), *scenario.parent.glob("*.lua"), scenario]:
        shutil.copyfile(file, folder / file.name)
    env = folder.resolve() / "env"
    if needs(scenario, "conda-forge") and not env.exists():
        subprocess.run(["micromamba", "create", "-qy", "-p", env, "-c", "conda-forge", *needs(scenario, "conda-forge")],
                       check=True)
    if needs(scenario, "unstable") and not env.exists():
        unpack_unstable(needs(scenario, "unstable"), env)
    if scenario.with_suffix(".go").exists():
        modules = re.findall(r"(\S+)@(v\S+)", scenario.read_text().partition("\n")[0])
        if modules:
            (folder / "go.mod").write_text("module server\ngo 1.19\n" + "".join("require %s %s\n" % one for one in modules))
        subprocess.run(["go", "build", "-trimpath", "-tags", "libsqlite3,netgo", "-o", scenario.stem,
                        scenario.with_suffix(".go").resolve()],
                       cwd=folder, env=os.environ | (GO_MODULES if modules else GO), check=True)


def rows(folder, query):
    with contextlib.closing(sqlite3.connect(f"file:{folder}/results.sqlite?mode=ro", uri=True)) as database:
        return database.execute(query).fetchall()


def spent(folder):
    """Returns the number of runs and their CPU seconds."""
    try:
        return rows(folder, "SELECT count(*), total(cpu_ns) / 1e9 FROM runs")[0]
    except sqlite3.OperationalError:  # The sweep has not made its tables yet.
        return 0, 0


def sweep(words, folder, options):
    if spent(folder)[1] >= options.minutes * 60:
        return
    with open(folder.parent / "sweep.txt", "w") as summary:
        process = subprocess.Popen([SEEDBED, "sweep", *words, "--seed", options.seed, "--jobs", options.jobs,
                                    "--repeat", options.seeds, "--resume", "--out", folder], stdout=summary)
    while process.poll() is None and spent(folder)[1] < options.minutes * 60:
        with contextlib.suppress(subprocess.TimeoutExpired):
            process.wait(0.5)
    process.send_signal(signal.SIGINT)
    if process.wait() == 254 or spent(folder)[0] == 0:
        sys.exit(f"hunt: the sweep in {folder} has failed")


def poisson_mean(count, probability):
    """Returns the mean at which at most `count` events have this probability."""
    low, high = 0, 2 * count + 10
    for _ in range(50):
        mean = (low + high) / 2
        below = sum(math.exp(k * math.log(mean) - mean - math.lgamma(k + 1)) for k in range(count + 1))
        low, high = (mean, high) if below > probability else (low, mean)
    return mean


def time_to_find(finds, seconds):
    least = seconds / poisson_mean(finds, 0.025)
    if finds == 0:
        return f"missed (over {least:.0f} s)"
    return f"{seconds / finds:.0f} s ({least:.0f} to {seconds / poisson_mean(finds - 1, 0.975):.0f})"


def hunt(system, options):
    """Prints a row for each bug. Returns for each whether it was found, and whether it was listed in advance."""
    folder = options.out / system / "sweep"
    sweep([options.out / system / f"{system}.yaml", "--known", options.source / KNOWN, *options.words], folder, options)
    runs, seconds = spent(folder)
    reasons = dict(rows(folder, "SELECT name, reason FROM known_entries ORDER BY entry"))
    seeds, others, bugs = {name: [] for name in reasons}, collections.defaultdict(list), []
    # Later failures of a run may follow from its first one.
    for seed, names in rows(folder, "SELECT seed, group_concat(name, ' or ') FROM known_failures "
                                    "JOIN known_entries USING(entry) WHERE failure = 1 GROUP BY seed"):
        sure = names in reasons and not reasons[names].endswith("unchecked")
        (seeds[names] if sure else others[f"perhaps {names}"]).append(seed)
    for seed, kind, late in rows(folder, "SELECT seed, coalesce(signature, verdict), seed IN (SELECT seed FROM "
                                         "known_failures WHERE failure = 1) FROM runs WHERE verdict != 'pass' ORDER BY seed"):
        others[f"after a known bug: {kind}" if late else kind].append(seed)
    print(f"\n{system}: {runs} runs in {seconds:.0f} CPU seconds")
    for name, found in seeds.items():
        mark = re.findall(r"^\(listed: \w+\)", reasons[name])
        print(f"  {system + ' ' + name:24} {len(found):4} finds  {time_to_find(len(found), seconds):24}", *found[:3], *mark,
              flush=True)
        bugs.append((bool(found), not mark))
    for kind, found in sorted(others.items()):
        print(f"  not counted, {len(found)} seeds ({' '.join(map(str, found[:3]))}): {kind}")
    return bugs


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("systems", nargs="*", help="default: all")
    parser.add_argument("--minutes", type=float, default=10, help="CPU minutes for each system; 0 only prepares")
    parser.add_argument("--seed", default="1", help="the first seed")
    parser.add_argument("--seeds", default="1000000", help="at most so many seeds for each system")
    parser.add_argument("--jobs", default=str(os.cpu_count()))
    parser.add_argument("--guided", dest="words", action="append_const", const="--guided", default=[])
    parser.add_argument("--without", action="append", default=[], metavar="PACKAGE", help="use all faults but these")
    parser.add_argument("--resume", action="store_true", help="keep the runs of the last hunt")
    parser.add_argument("--out", type=Path, default=Path("hunt"), help="gets a folder for each system")
    parser.add_argument("--from", dest="source", type=Path, default=HERE, help="the folder with bugs and scenarios")
    options = parser.parse_args()
    if not options.minutes >= 0:
        parser.error("--minutes must be 0 or more")
    if options.without:
        options.words += ["--set", f"faults.nemesis=[{', no-'.join(['all', *options.without])}]"]
    scenarios = {file.stem: file for file in sorted(options.source.glob("*.yaml")) if file.name != KNOWN}
    systems = options.systems or list(scenarios)
    for system in systems:
        if system not in scenarios:
            parser.error(f"no system {system}; expected one of {', '.join(scenarios)}")
    missing = sorted({name for system in systems for name in missing_packages(scenarios[system])})
    if missing:
        sys.exit(f"hunt: packages are missing; install them with: ./autogen.sh setup {' '.join(missing)}")
    if not shutil.which("micromamba") and any(needs(scenarios[system], "conda-forge") for system in systems):
        sys.exit("hunt: found no micromamba, which fetches the servers of conda-forge")
    bugs = []
    for system in systems:
        if not (options.resume and (options.out / system / f"{system}.yaml").exists()):
            shutil.rmtree(options.out / system / "sweep", ignore_errors=True)
            prepare(scenarios[system], options.out / system)
        if options.minutes > 0:
            bugs += hunt(system, options)
    found, missed, apart = map(bugs.count, [(True, True), (False, True), (True, False)])
    print(f"\n{found} of {found + missed} bugs found, and {apart} that were not listed in advance"
          if options.minutes > 0 else f"the scenarios are in {options.out}")


if __name__ == "__main__":
    try:
        main()
    except (OSError, subprocess.CalledProcessError) as error:
        sys.exit(f"hunt: {error}".replace("\n", " "))
