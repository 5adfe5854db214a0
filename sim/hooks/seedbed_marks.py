# SPDX-License-Identifier: Apache-2.0
"""Marks requests, and sends those that Seedbed asks for."""
from __future__ import annotations
import re
from contextlib import contextmanager, suppress
from io import BytesIO, FileIO
from typing import Any, Callable, Iterable, Iterator
from urllib.parse import quote, unquote

FILE = "/dev/seedbed-marks"
PLAIN = "/:@!$&'()*+,;="
notes: set[str] = set()
running: list[FileIO] = []
# Each database library has `commit`, which returns False if a transaction of
# the test stays open; `tidy`, which ends a request as a server does; and `run`,
# which calls them from a coroutine.
libraries: list[Any] = []


def note(text: str) -> None:
    if text not in notes:
        notes.add(text)
        with FileIO(FILE, "w") as file:
            file.write(f"#{' '.join(text.split())[:200]}\n".encode())


def around(owner: Any, name: str) -> Callable[[Callable[..., Any]], None]:
    """Replaces a function by one that gets the original as first argument."""
    old = getattr(owner, name)
    kind: Any = (lambda plain: plain, classmethod)[hasattr(old, "__func__")]
    old = getattr(old, "__func__", old)
    return lambda new: setattr(owner, name, kind(lambda *args, **keys: new(old, *args, **keys)))


def text(value: Any) -> str:
    return value.decode("latin-1") if isinstance(value, bytes) else str(value)


class Message:
    def __init__(self, line: str = "", headers: Iterable[Any] = (), body: bytes = b"") -> None:
        self.line, self.headers, self.body, self.status = line, list(headers), body, 500

    def write(self, file: FileIO) -> None:
        lines = [self.line or f"HTTP/1.1 {self.status} -", f"Content-Length: {len(self.body)}"]
        lines += [f"{text(name)}: {text(value)}" for name, value in self.headers
                  if text(name).lower() not in ("content-length", "transfer-encoding")]
        head = "".join(re.sub("[\0-\37]", " ", line) + "\r\n" for line in lines + [""])
        rest = memoryview(head.encode("latin-1", "replace") + self.body)
        while rest:
            rest = rest[file.write(rest):]


def request_line(method: str, path: bytes, query: Any) -> str:
    query = quote(text(query), PLAIN + "?%[]", "latin-1", "replace")
    return f"{method} /{quote(path.lstrip(b'/'), PLAIN)}{'?' * bool(query)}{query} HTTP/1.1"


@contextmanager
def begin(name: str, request: Message) -> Iterator[FileIO]:
    note("hook " + name)
    with FileIO(FILE, "r+") as file:
        request.write(file)
        running.append(file)
        try:
            yield file
        finally:
            running.remove(file)


def read(file: FileIO) -> tuple[str, str, str, list[Any], bytes] | None:
    """Returns the method, path, query, headers and body of the next request."""
    head, _, body = file.readall().partition(b"\r\n\r\n")
    if not head:
        return None
    method, target, rest = text(head).split(" ", 2)
    path, _, query = target.partition("?")
    return method, path, query, re.findall("\n([^:]+): *([^\r]*)", rest), body


def wsgi(name: str, environ: dict[str, Any], call: Callable[[Any, Message, bool], Any]) -> Any:
    """`call` gets an environment, an answer to fill, and True for the test's own request."""
    own = [] if running else libraries
    answer = Message()
    if not all([library.commit() for library in own]):
        return call(environ, answer, True)
    body = environ["wsgi.input"].read()
    environ["wsgi.input"] = BytesIO(body)
    rest = {key: value for key, value in environ.items()
            if not key.startswith(("HTTP_", "CONTENT_", "werkzeug."))}
    headers = [(re.sub("^HTTP_", "", key).replace("_", "-").title(), value)
               for key, value in environ.items() if key.startswith(("HTTP_", "CONTENT_"))]
    line = request_line(environ["REQUEST_METHOD"], environ["PATH_INFO"].encode("latin-1", "replace"),
                        environ.get("QUERY_STRING", ""))
    with begin(name, Message(line, headers, body)) as file:
        try:
            return call(environ, answer, True)
        finally:
            while True:
                for library in own:
                    library.tidy(answer.status)
                answer.write(file)
                again = read(file)
                if not again:
                    break
                method, path, query, headers, body = again
                environ = dict(rest, REQUEST_METHOD=method, PATH_INFO=unquote(path, "latin-1"),
                               QUERY_STRING=query, **{"wsgi.input": BytesIO(body)})
                for key, value in headers:
                    key = key.upper().replace("-", "_")
                    environ["HTTP_" * (key not in ("CONTENT_TYPE", "CONTENT_LENGTH")) + key] = value
                answer = Message()
                with suppress(Exception):
                    call(environ, answer, False)


async def asgi(name: str, scope: dict[str, Any], body: bytes,
               call: Callable[[Any, bytes, Message, bool], Any]) -> Any:
    """Like wsgi(), but `call` gets a scope and a body."""
    own = [] if running else libraries
    answer = Message()
    if not all([await library.run(library.commit) for library in own]):
        return await call(scope, body, answer, True)
    rest, state = dict(scope), dict(scope.get("state", {}))
    line = request_line(scope["method"], scope["path"].encode(), scope.get("query_string", ""))
    with begin(name, Message(line, scope["headers"], body)) as file:
        try:
            return await call(scope, body, answer, True)
        finally:
            while True:
                for library in own:
                    await library.run(library.tidy, answer.status)
                answer.write(file)
                # While the test is held, the application's tasks go on.
                loop = __import__("asyncio")._get_running_loop()
                again = await loop.run_in_executor(None, read, file) if loop else read(file)
                if not again:
                    break
                method, path, query, headers, body = again
                scope = dict(rest, method=method, path=unquote(path), raw_path=path.encode(),
                             query_string=query.encode(), state=dict(state),
                             headers=[(key.lower().encode(), value.encode("latin-1"))
                                      for key, value in headers])
                answer = Message()
                with suppress(Exception):
                    await call(scope, body, answer, False)
