#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Usage: compare.py [JOB...], in the folder of a build.

Runs the jobs of jobs.ini in turn on loopback and in Seedbed, on one core. Prints the
medians of their CPU seconds, which include all processes, the start and the run folder."""
import configparser
import ctypes
import glob
import json
import os
import re
import resource
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

SOURCE = Path(__file__).resolve().parent
SEEDBED = Path("seedbed").resolve()
PATH = ":".join(["/usr/bin", "/bin"] + sorted(glob.glob("/usr/lib/postgresql/*/bin"))[-1:])
HEAD = f"set -e; export PATH={PATH} LC_ALL=C TZ=UTC\n"
TINY = "SEEDBED_BENCH_TINY" in os.environ
LIMIT = 900  # real seconds for one run
NOBODY = 65534
PR_SET_CHILD_SUBREAPER = 36


def simulated(job, folder):
    common = {"share": sorted(os.listdir(folder)),
              "variables": {"HOST": "n1", "BIND": "0.0.0.0", "PORT": "7000", "PORT2": "7001"}}
    server = {"name": "server", "count": 1, "command": HEAD + job["server"], "log": {"ready": job["ready"]}}
    client = {"command": HEAD + job["client"], "after": {"server": "ready"}}
    (folder / "s.yaml").write_text(json.dumps({
        "duration": "900 s", "network": {"links": "delay 100us"}, "end_when": ["clients"],
        "nodes": {"groups": [server | common]}, "clients": [client | common]}))
    subprocess.run([SEEDBED, "run", "s.yaml", "-q", "--out", "run"], cwd=folder, stdout=sys.stderr,
                   check=True, timeout=LIMIT)
    return (folder / "run/output.txt").read_text()


def native(job, folder):
    with socket.create_server(("127.0.0.1", 0)) as a, socket.create_server(("127.0.0.1", 0)) as b:
        variables = {"HOME": folder, "HOST": "127.0.0.1", "BIND": "127.0.0.1",
                     "PORT": str(a.getsockname()[1]), "PORT2": str(b.getsockname()[1])}
    options = {"cwd": folder, "env": variables, "shell": True, "stderr": subprocess.STDOUT}
    if os.geteuid() == 0:  # PostgreSQL refuses root
        os.chown(folder, NOBODY, NOBODY)
        options |= {"user": NOBODY, "group": NOBODY, "extra_groups": []}
    log, end = folder / "server.txt", time.time() + LIMIT
    with log.open("w") as out, \
            subprocess.Popen(HEAD + job["server"], stdout=out, start_new_session=True, **options) as server:
        try:
            while not re.search(job["ready"], log.read_text()):
                if server.poll() is not None or time.time() > end:
                    sys.exit(f"{job.name}: the server does not start: {log.read_text()}")
                time.sleep(0.05)
            return subprocess.check_output(HEAD + job["client"], text=True, timeout=LIMIT, **options)
        finally:
            if server.poll() is None:
                os.killpg(server.pid, signal.SIGTERM)


def cpu_seconds():
    """Waits for all children, among them the orphans."""
    try:
        while True:
            os.wait()
    except ChildProcessError:
        return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def measure(side, job, results):
    with tempfile.TemporaryDirectory() as folder:
        subprocess.run(HEAD + job["prepare"], shell=True, cwd=folder, check=True, env={"SOURCE": SOURCE})
        before = cpu_seconds()
        results.add("".join(re.findall(r"RESULT (.*)", side(job, Path(folder)))))
        if len(results) != 1 or not re.fullmatch(job["result"], *results):
            sys.exit(f"{job.name}: wrong results: {results}")
        return cpu_seconds() - before


def compare(job):
    results = set()
    measure(simulated, job, results)  # scans the programs
    count = 1 if TINY or job.name.startswith("idle") else 5
    rounds = [[measure(side, job, results) for side in (simulated, native)] for _ in range(count)]
    return [round(statistics.median(side), 3) for side in zip(*rounds)]


def main():
    jobs = configparser.ConfigParser()
    jobs.read(SOURCE / "jobs.ini")
    names = sys.argv[1:] or (["fork"] if TINY else jobs.sections())
    if not set(names) <= set(jobs.sections()):
        sys.exit("the jobs are " + ", ".join(jobs.sections()))
    libc = ctypes.CDLL(None)
    libc.prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    os.sched_setaffinity(0, {libc.sched_getcpu()})
    os.umask(0o022)
    ours, theirs = {}, {}
    for name in names:
        needs = jobs[name]["needs"].split() + [f"{SEEDBED}-linux"]
        missing = [need for need in needs if not shutil.which(need, path=PATH)]
        if missing:
            theirs[name] = "skipped: needs " + ", ".join(missing)
        else:
            ours[name], theirs[name] = compare(jobs[name])
    ratios = {name: round(ours[name] / theirs[name], 2) for name in ours}
    if len(ratios) == len(names):
        ratios["geometric_mean"] = round(statistics.geometric_mean(ratios.values()), 2)
    print(json.dumps({"bench": "overhead", "trained": os.path.exists("trained"), "metrics": ours,
                      "peers": {"native": theirs}, "ratios": ratios}))


if __name__ == "__main__":
    main()
