# SPDX-License-Identifier: Apache-2.0
"""Installs each hook when the tests import its framework.

Every Python of the tests loads this file, so it is short, imports little, and
has the syntax of Python 2.
"""
import os
import sys

MYPY = False
if MYPY:
    from typing import Any

# For each module of a framework, the hook and its function.
HOOKS = {
    "_pytest.assertion": ("runners", "rewriter"),
    "_pytest.runner": ("runners", "pytest"),
    "celery.app.task": ("marks", "celery"),
    "django.core.mail.backends.locmem": ("django", "mails"),
    "django.test": ("django", "client"),
    "httpx": ("httpx", "transport"),
    "httpx2": ("httpx", "transport"),
    "sqlalchemy.orm": ("sqlalchemy", "orm"),
    "starlette.testclient": ("httpx", "starlette"),
    "unittest.result": ("runners", "unittest"),
    "werkzeug.test": ("werkzeug", "client"),
}  # type: dict[str, tuple[str, str]]
if os.environ.get("SEEDBED_HOOKS") == "off":  # but SEEDBED_HASHES is set
    HOOKS = {"django.test": ("django", "cache_hashes")}


def install(module):  # type: (Any) -> None
    name, function = HOOKS[module.__name__]
    try:
        getattr(__import__("seedbed_" + name), function)(module)
    except Exception as error:
        with open("/dev/seedbed-marks", "w") as marks:
            marks.write("#aside %s: %r\n" % (name, error))


class Loader:
    """Stands in for the loader of a framework's module until that runs."""

    def __init__(self, loader):  # type: (Any) -> None
        self.loader = loader

    def __getattr__(self, name):  # type: (str) -> Any
        return getattr(self.loader, name)

    def exec_module(self, module):  # type: (Any) -> None
        module.__loader__ = module.__spec__.loader = self.loader
        self.loader.exec_module(module)
        install(module)


class Finder:
    """Also finds the hooks, so that their folder need not stay in sys.path."""
    searching = set()  # type: set[str]

    def find_spec(self, name, path, target=None):  # type: (str, Any, Any) -> Any
        if name.startswith("seedbed_"):
            from importlib.machinery import PathFinder
            return PathFinder.find_spec(name, [FOLDER])
        if name not in HOOKS or name in self.searching:
            return None
        from importlib.util import find_spec
        self.searching.add(name)
        try:
            spec = find_spec(name)  # type: Any
        finally:
            self.searching.remove(name)
        if spec and spec.loader:
            spec.loader = Loader(spec.loader)
        return spec


FOLDER = __file__.rpartition("/")[0]
sys.path[:] = [entry for entry in sys.path if entry != FOLDER]
if sys.version_info >= (3, 4):
    sys.meta_path.insert(0, Finder())
# The project's own file takes our place. Python expects the error if it has none.
sys.modules["seedbed_site"] = sys.modules.pop("sitecustomize")
__import__("sitecustomize")
