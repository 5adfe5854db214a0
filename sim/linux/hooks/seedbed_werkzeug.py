# SPDX-License-Identifier: Apache-2.0
"""Marks the requests of the test clients of Werkzeug and Flask."""
from __future__ import annotations
import sys
from contextlib import contextmanager, suppress
from itertools import chain, islice
from typing import Any, Iterator
from weakref import WeakKeyDictionary
from seedbed_marks import Message, around, running, wsgi

added: WeakKeyDictionary[Any, set[str]] = WeakKeyDictionary()  # the names that requests have put into each flask.g


def end_context(app: Any, g: Any, error: Exception | None) -> None:
    with suppress(Exception):
        app.do_teardown_appcontext(error)
    for name in added.pop(g, set()) | {name for name in g if hasattr(type(g.get(name)), "close")}:
        g.pop(name, None)


@contextmanager
def own_context(app: Any, answer: Message, first: bool) -> Iterator[None]:
    """If a test has pushed an application context, Flask does not end it after a request.
    Tests rely on that, so this ends it only after trouble, and before a copy."""
    flask = sys.modules.get("flask")
    if len(running) != 1 or not flask or not flask.has_app_context() or flask.current_app != app:
        yield
        return
    g = flask.g._get_current_object()
    if not first and g in added:
        end_context(app, g, None)
    before = set(g)
    try:
        yield
    finally:
        added.setdefault(g, set()).update(set(g) - before)
        if answer.status >= 500 or any(hasattr(type(one), "closed") and one.closed for one in map(g.get, g)):
            end_context(app, g, RuntimeError("the request has failed") if answer.status == 500 else None)


def client(module: Any) -> None:
    closing = module.ClosingIterator

    @around(module, "run_wsgi_app")
    def run(old: Any, app: Any, environ: Any, *args: Any, **keys: Any) -> Any:
        def call(environ: Any, answer: Message, first: bool) -> Any:
            with own_context(app, answer, first):
                parts, status, headers = old(app, environ, *args, **keys)
                rest = iter(parts)
                # A stream may never end.
                read = list(islice(rest, 0 if "event-stream" in headers.get("Content-Type", "") else 1000))
                answer.status, answer.headers = int(status[:3]), list(headers)
            answer.body = b"".join(part for part in read if isinstance(part, bytes))
            if not isinstance(parts, list):
                parts = closing(chain(read, rest), getattr(parts, "close", None))
            return parts, status, headers

        # Servers call this function, too, to convert a response.
        if sys._getframe(2).f_globals is not vars(module):
            return old(app, environ, *args, **keys)
        return wsgi("werkzeug", dict(environ), call)
