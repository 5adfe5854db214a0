# SPDX-License-Identifier: Apache-2.0
"""worker.py SUITE [GO_SOURCES]: runs the tests that the file `todo` beside it
names. If that file is empty, lists all tests. Its lines begin with @@."""
import importlib
import os
import socket
import subprocess
import sys
import unittest
from time import sleep

KIT = os.path.dirname(os.path.abspath(__file__))


def say(word, name, detail=""):
    if os.getpid() != process:  # a test has forked
        os._exit(0)
    # The pauses keep the line out of a step that ends the run.
    sleep(0.0003)
    line = f"\n@@ {word} {name} @ {' '.join(detail.split())[-300:]}\n"
    os.write(output, line.encode("ascii", "replace"))
    sleep(0.0003)


class Result(unittest.TestResult):
    def startTest(self, test):
        self.errors, self.failures, self.skipped = [], [], []
        say("start", test.id())

    def stopTest(self, test):
        problems = self.errors + self.failures + self.skipped
        say("fail" if problems else "pass", test.id(), " ".join(str(text) for _, text in problems))


def leaves(suite):
    for test in suite:
        yield from leaves(test) if isinstance(test, unittest.TestSuite) else [test]


def run_python(todo):
    # A network namespace does not confine these families, or Linux would load a module for them.
    for name in """IOCTL_VM_SOCKETS_GET_LOCAL_CID AF_VSOCK PF_CAN AF_CAN PF_RDS AF_RDS AF_ALG
            AF_QIPCRTR AF_BLUETOOTH AF_TIPC IPPROTO_SCTP""".split():
        vars(socket).pop(name, None)
    from test import support
    support.use_resources, support.verbose = [], 0
    module = importlib.import_module("test." + sys.argv[1])
    tests = {test.id(): test for test in leaves(unittest.defaultTestLoader.loadTestsFromModule(module))}
    for name in [] if todo else tests:
        say("list", name)
    unittest.TestSuite(tests[name] for name in todo if name in tests).run(Result())


def run_go(todo):
    def call(*options):
        with open("/tmp/go.log", "w+", errors="replace") as log:
            status = subprocess.call([KIT + "/go.test", *options], cwd=sys.argv[2], stdout=log, stderr=log)
            log.seek(0)
            return status, log.read()

    os.environ["PWD"] = sys.argv[2]
    for name in [] if todo else call("-test.list=^Test")[1].split():
        if name.startswith("Test"):
            say("list", name)
    for name in todo:
        say("start", name)
        status, text = call("-test.short", "-test.v", "-test.timeout=40s", f"-test.run=^{name}$")
        say("pass" if status == 0 and f"--- PASS: {name} " in text else "fail", name, text)


if __name__ == "__main__":
    process, output = os.getpid(), os.dup2(1, 200, inheritable=False)
    with open(KIT + "/todo") as file:
        names = file.read().splitlines()
    (run_go if sys.argv[1].startswith("go:") else run_python)(names)
    os._exit(0)
