# SPDX-License-Identifier: Apache-2.0
"""Marks the requests of the test clients of Werkzeug and Flask."""
import sys
from itertools import chain, islice
from typing import Any
from seedbed_marks import Message, around, wsgi


def client(module: Any) -> None:
    closing = module.ClosingIterator

    @around(module, "run_wsgi_app")
    def run(old: Any, app: Any, environ: Any, *args: Any, **keys: Any) -> Any:
        def call(environ: Any, answer: Message, first: bool) -> Any:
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
