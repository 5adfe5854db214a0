#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sweeps the scenarios of this folder, and tells how soon each bug of bugs.ini is found.
Start it in a build folder. README.md describes it."""
import argparse
import collections
import configparser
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
REPEAT_SECONDS = 60  # A server that loops can cost minutes.
KEYS = {"message", "log", "unless", "checked", "listed"}
GO = {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_LDFLAGS_ALLOW": "-Wl,-z,now"}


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
    for file in [*HERE.glob("../scenarios/linux/*.lua"), *HERE.glob("*.lua"), *scenario.parent.glob("*.lua"), scenario]:
        shutil.copyfile(file, folder / file.name)
    env = folder.resolve() / "env"
    if needs(scenario, "conda-forge") and not env.exists():
        subprocess.run(["micromamba", "create", "-qy", "-p", env, "-c", "conda-forge", *needs(scenario, "conda-forge")],
                       check=True)
    if needs(scenario, "unstable") and not env.exists():
        unpack_unstable(needs(scenario, "unstable"), env)
    if scenario.with_suffix(".go").exists():
        subprocess.run(["go", "build", "-trimpath", "-tags", "libsqlite3,netgo", "-o", folder / scenario.stem,
                        scenario.with_suffix(".go")], env=os.environ | GO, check=True)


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


def printed(words, seed, digest, folder):
    """Returns the story and the output of a run. A sweep keeps neither, so this repeats the run."""
    if not (folder / "run.json").exists():
        subprocess.run([SEEDBED, "run", *words, "--seed", str(seed), "--out", folder], stdout=subprocess.DEVNULL)
    if not (folder / "run.json").exists() or digest not in (folder / "run.json").read_text():
        sys.exit(f"hunt: {folder} does not repeat the run of the sweep")
    return "".join(file.read_text(errors="replace") for file in (folder / "story.txt", folder / "output.txt")
                   if file.exists())


def matches(bug, log):
    return (all(re.search(line, log, re.M) for line in bug.get("log", "").splitlines())
            and not any(re.search(line, log, re.M) for line in bug.get("unless", "").splitlines()))


def read_bugs(file: Path) -> configparser.ConfigParser:
    bugs = configparser.ConfigParser(interpolation=None)
    bugs.read_string(file.read_text(), str(file))
    for name in bugs.sections():
        if "message" not in bugs[name] or not set(bugs[name]) <= KEYS:
            sys.exit(f"hunt: {file}: [{name}] needs the key message, and may have only {', '.join(sorted(KEYS))}")
        for key in ("message", "log", "unless"):
            for line in bugs[name].get(key, "").splitlines():
                re.compile(line)
    return bugs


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


def hunt(system, bugs, options):
    """Prints a row for each bug. Returns the names of the bugs that were found."""
    folder, words = options.out / system / "sweep", [options.out / system / f"{system}.yaml", *options.words]
    sweep(words, folder, options)
    runs, seconds = spent(folder)
    seeds, others = {name: [] for name in bugs}, collections.defaultdict(list)
    for seed, digest, kind, message, cost in rows(folder, "SELECT seed, digest, coalesce(signature, verdict), message, "
                                                          "cpu_ns / 1e9 FROM runs WHERE verdict != 'pass' ORDER BY seed"):
        names = [name for name in bugs if re.search(bugs[name]["message"], message)]
        if cost > REPEAT_SECONDS:
            others[f"too costly to repeat: {kind}"].append(seed)
            continue
        own, sets = seed, ""
        if seed >= 10**18:  # a try of a guided sweep
            own, sets = rows(folder, f"SELECT seed, sets FROM tries WHERE try = {seed}")[0]
        again = [*words, *(f"--set={line}" for line in sets.splitlines())]
        log = names and message + "\n" + printed(again, own, digest, folder.parent / "seeds" / str(seed))
        names = [name for name in names if matches(bugs[name], log)]
        if len(names) == 1 and "checked" in bugs[names[0]]:
            seeds[names[0]].append(seed)
        else:
            others["perhaps " + " or ".join(names) if names else kind].append(seed)
    print(f"\n{system}: {runs} runs in {seconds:.0f} CPU seconds")
    for name, found in seeds.items():
        mark = f"(listed: {bugs[name]['listed']})" if "listed" in bugs[name] else ""
        print(f"  {name:24} {len(found):4} finds  {time_to_find(len(found), seconds):24}", *found[:3], mark,
              flush=True)
    for kind, found in sorted(others.items()):
        print(f"  not counted, {len(found)} seeds ({' '.join(map(str, found[:3]))}): {kind}")
    return [name for name in seeds if seeds[name]]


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
    parser.add_argument("--from", dest="source", type=Path, default=HERE, help="the folder with bugs.ini and scenarios")
    options = parser.parse_args()
    if not options.minutes >= 0:
        parser.error("--minutes must be 0 or more")
    if options.without:
        options.words += ["--set", f"faults.nemesis=[{', no-'.join(['all', *options.without])}]"]
    bugs = read_bugs(options.source / "bugs.ini")
    scenarios = {file.stem: file for file in sorted(options.source.glob("*.yaml"))}
    systems = options.systems or list(scenarios)
    for system in systems:
        if system not in scenarios:
            parser.error(f"no system {system}; expected one of {', '.join(scenarios)}")
    missing = sorted({name for system in systems for name in missing_packages(scenarios[system])})
    if missing:
        sys.exit(f"hunt: packages are missing; install them with: ./autogen.sh setup {' '.join(missing)}")
    if not shutil.which("micromamba") and any(needs(scenarios[system], "conda-forge") for system in systems):
        sys.exit("hunt: found no micromamba, which fetches the servers of conda-forge")
    found, total = [], 0
    for system in systems:
        if not (options.resume and (options.out / system / f"{system}.yaml").exists()):
            for old in ("sweep", "seeds"):
                shutil.rmtree(options.out / system / old, ignore_errors=True)
            prepare(scenarios[system], options.out / system)
        if options.minutes > 0:
            own = {name: bugs[name] for name in bugs.sections() if name.split()[0] == system}
            found, total = found + hunt(system, own, options), total + sum("listed" not in bugs[name] for name in own)
    apart = sum("listed" in bugs[name] for name in found)
    print(f"\n{len(found) - apart} of {total} bugs found, and {apart} that were not listed in advance"
          if options.minutes > 0 else f"the scenarios are in {options.out}")


if __name__ == "__main__":
    try:
        main()
    except re.error as error:
        sys.exit(f"hunt: bugs.ini: {error.pattern!r}: {error}")
    except (OSError, configparser.Error, subprocess.CalledProcessError) as error:
        sys.exit(f"hunt: {error}".replace("\n", " "))
