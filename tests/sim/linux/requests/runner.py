# SPDX-License-Identifier: Apache-2.0
"""Runs each line of the file `tests` as a test, and reports in the style of $STYLE.

A failure's message is the comment of its line, so that the wording reveals nothing.
"""
import os
import sys
import time

from lean import connect

START = time.monotonic()


def at(seconds):
    time.sleep(max(0, START + seconds - time.monotonic()))


def ask(request, timeout=1):
    with connect("10.0.0.1", 8000, timeout) as peer:
        peer.sendall(f"{request} HTTP/1.0\r\n\r\n".encode())
        return int(peer.recv(99).split()[1])


def streams(*paths, cancel=False):
    """Gets the paths at once, with HTTP/2. May give up the first one."""
    frames = [bytes([0, 0, len(path) + 3, 1, 5, 0, 0, 0, 2 * i + 1, 0x82, 4, len(path)]) + path.encode()
              for i, path in enumerate(paths)]
    with connect("10.0.0.1", 8000) as peer:
        peer.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + b"".join(frames))
        time.sleep(0.2)
        if cancel:
            peer.sendall(bytes.fromhex("000004030000000001 00000008"))
            time.sleep(0.2)


def retry(request):
    while True:
        try:
            return ask(request)
        except OSError:
            time.sleep(0.3)


def poll(request, seconds):
    end = time.monotonic() + seconds
    while retry(request) != 200:
        assert time.monotonic() < end
        time.sleep(0.5)


style = os.environ["STYLE"]
results = []
if style == "dots":
    print("=== test session starts ===\nt.py ", end="", flush=True)
for number, line in enumerate(["at(0.5); ask('PUT /old')", *open("tests")], 1):
    if style == "verbose":
        print(f"t{number} (tests.Store) ... ", end="", flush=True)
    began, why = time.monotonic(), None
    try:
        exec(line)
    except (OSError, AssertionError):
        why = line.partition("# ")[2].strip() or "wrong"
    results.append((f"t{number}", why, time.monotonic() - began))
    if style == "dots":
        print("F" if why else ".", end="", flush=True)
    elif style == "verbose":
        print("FAIL" if why else "ok", flush=True)
    elif style == "tap":
        print(f"not ok {number} - t{number}\n# {why}" if why else f"ok {number} - t{number}", flush=True)
failed = [(name, why) for name, why, _ in results if why]
if style == "dots":
    print("", *(f"FAILED t.py::{name} - {why}" for name, why in failed), sep="\n")
    print(f"=== {len(failed)} failed, {len(results) - len(failed)} passed in 1.00s ===")
elif style == "verbose":
    for name, why in failed:
        print(f"FAIL: {name} (tests.Store)\nError: {why}")
    print(f"Ran {len(results)} tests in 1.0s\nFAILED (failures={len(failed)})")
elif style == "tap":
    print(f"1..{len(results)}")
else:
    with open("/tmp/results.xml", "w") as file:
        print("<testsuite>", file=file)
        for name, why, seconds in results:
            print(f"<testcase name='{name}'", f"time='{seconds:.3f}'>" if style == "junit" else ">",
                  f"<failure message='{why}'/>" if why else "", "</testcase>", file=file)
        print("</testsuite>", file=file)
sys.exit(bool(failed))
