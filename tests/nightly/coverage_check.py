#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Sums up gcovr's JSON, and fails for a function that never ran.

usage: coverage_check.py COUNTS LIST

A line of LIST has patterns such as raft_live.c:* or raft.c:recover, a '#', and
the reason. It takes the functions that match, and never ran, out of the count.
"""
import bisect
import collections
import fnmatch
import json
import os
import sys
from typing import Any, Iterator, NamedTuple

EXCUSED_MAX = 0.04  # of the lines


class Function(NamedTuple):
    folder: str
    name: str  # "raft.c:recover"
    ran: bool
    counts: collections.Counter[str]


def functions_of(file: dict[str, Any]) -> Iterator[Function]:
    """A function has the lines up to the beginning of the next one."""
    heads = sorted(file["functions"], key=lambda head: int(head["lineno"]))
    starts = [head["lineno"] for head in heads]
    counts: list[collections.Counter[str]] = [collections.Counter() for _ in heads]
    for line in file["lines"]:
        own = counts[bisect.bisect_right(starts, line["line_number"]) - 1]
        own["lines"] += 1
        own["lines run"] += line["count"] > 0
        own["branches"] += len(line["branches"])
        own["branches run"] += sum(one["count"] > 0 for one in line["branches"])
    for head, own in zip(heads, counts):
        name = os.path.basename(file["file"]) + ":" + head["name"]
        yield Function(file["file"].split("/")[1], name, head["execution_count"] > 0, own)


def describe(counts: collections.Counter[str]) -> str:
    return ", ".join(
        f"{counts[what + ' run'] / max(counts[what], 1):6.1%} of {counts[what]:5} {what}"
        for what in ("lines", "branches"))


def main(counts_path: str, list_path: str) -> int:
    with open(counts_path, encoding="utf-8") as file:
        functions = [one for source in json.load(file)["files"] for one in functions_of(source)]
    # These only show a node's state, in the repetition of a failed run.
    functions = [one for one in functions if "inspect" not in one.name]
    with open(list_path, encoding="utf-8") as file:
        patterns = [word for line in file for word in line.split("#")[0].split()]
    sums: dict[str, collections.Counter[str]] = collections.defaultdict(collections.Counter)
    total: collections.Counter[str] = collections.Counter()
    used = set()
    faults = []
    excused = 0
    for one in functions:
        matches = [word for word in patterns if fnmatch.fnmatchcase(one.name, word)]
        if not one.ran and matches:
            used.update(matches)
            excused += one.counts["lines"]
            continue
        if not one.ran:
            faults.append(f"never ran: {one.name} ({one.counts['lines']} lines)")
        sums[one.folder].update(one.counts)
        total.update(one.counts)
    share = excused / (excused + total["lines"])
    for folder, counts in [*sorted(sums.items()), ("all", total)]:
        print(f"{folder:11}{describe(counts)}")
    print(f"the list takes out {excused} lines, {share:.1%}")
    faults += [f"needless in the list: {word}" for word in patterns if word not in used]
    if share > EXCUSED_MAX:
        faults.append(f"the list may take out at most {EXCUSED_MAX:.0%}")
    for fault in faults:
        print(fault)
    return 1 if faults else 0


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    sys.exit(main(sys.argv[1], sys.argv[2]))
