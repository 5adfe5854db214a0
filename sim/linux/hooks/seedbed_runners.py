# SPDX-License-Identifier: Apache-2.0
"""Hooks for test runners. A runner ends between two tests, so that it prints its usual report."""
import os
import sys

MYPY = False
if MYPY:
    from typing import Any

# Tests may replace these.
access, open_file, write, close = os.access, os.open, os.write, os.close
noted = set()  # type: set[bytes]


def ends(runner):  # type: (bytes) -> bool
    if runner not in noted:
        noted.add(runner)
        marks = open_file("/dev/seedbed-marks", os.O_WRONLY)
        write(marks, b"#ends " + runner + b"\n")
        close(marks)
    return access("/dev/seedbed-marks-end", os.F_OK)


def unittest(module):  # type: (Any) -> None
    old = module.TestResult.stopTest

    def stop_test(self, test):  # type: (Any, Any) -> None
        old(self, test)
        if ends(b"unittest"):
            self.stop()

    module.TestResult.stopTest = stop_test


def pytest(module):  # type: (Any) -> None
    old = module.runtestprotocol

    def run(item, log=True, nextitem=None):  # type: (Any, bool, Any) -> Any
        # A worker of xdist gets its tests by their places in the list.
        if not hasattr(item.config, "workerinput") and ends(b"pytest"):
            del item.session.items[:]
            nextitem = None
        return old(item, log, nextitem)

    module.runtestprotocol = run


def rewriter(module):  # type: (Any) -> None
    """Keeps our finder ahead of pytest's, which may claim every module."""
    old = module.install_importhook

    def install(config):  # type: (Any) -> Any
        hook = old(config)
        sys.meta_path.sort(key=lambda one: type(one).__module__ != "sitecustomize")
        return hook

    module.install_importhook = install
