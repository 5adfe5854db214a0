# SPDX-License-Identifier: Apache-2.0
"""Marks requests, and sends those that Seedbed asks for."""
from __future__ import annotations
import _thread
import re
import sys
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from io import BytesIO, FileIO
from time import sleep
from typing import Any, Callable, Iterable, Iterator
from urllib.parse import quote, unquote
from weakref import WeakSet

FILE = "/dev/seedbed-marks"
PLAIN = "/:@!$&'()*+,;="
OUTAGE = 0.6  # seconds that outlast any fault within a request
BEFORE_COPY = 599  # a status for `tidy`: a copy must inherit nothing from the last request
notes: set[str] = set()
running: list[FileIO] = []
# Each database library has `commit`, which returns False if a transaction of
# the test stays open; `tidy`, which ends a request as a server does; and `run`,
# which calls them from a coroutine.
libraries: list[Any] = []


def write_note(text: str, size: int) -> None:
    with FileIO(FILE, "w") as file:
        file.write(f"#{' '.join(text.split())[:size]}\n".encode(errors="replace"))


def note(text: str) -> None:
    if text not in notes:
        notes.add(text)
        write_note(text, 200)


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


class Request(Message):
    """A request of the test. Seedbed may send a twin of it through a second file."""
    def __init__(self, *parts: Any) -> None:
        super().__init__(*parts)
        self.used: list[WeakSet[Any]] = [WeakSet(), WeakSet()]  # by itself, and by its copies
        self.shared = False

    def open_twin(self) -> FileIO | None:
        return None if running or "store sqlite" in notes else FileIO(FILE + "-twin", "r+")

    @contextmanager
    def serve(self, file: FileIO, first: bool) -> Iterator[Message]:
        """Yields the answer to fill, and then writes it. Only the test's own request raises."""
        answer, (request, is_copy) = Message(), served.get()
        token = served.set((request, is_copy) if len(running) > 1 and request.line else (self, not first))
        try:
            with suppress(*[Exception] * (not first)):
                yield answer
        finally:
            served.reset(token)
            self.used[not first].clear()
            if not self.shared or file.name == FILE:
                answer.write(file)


# The request for which this thread or task works, and True for a copy of it.
served = ContextVar("seedbed", default=(Request(), False))


def is_taken(thing: Any) -> bool:
    request, is_copy = served.get()
    return thing in request.used[not is_copy]


def use(thing: Any) -> WeakSet[Any]:
    """Gives the twin up if both requests use the thing, which a server would not share."""
    request, is_copy = served.get()
    request.shared |= is_taken(thing)
    if is_copy and is_taken(thing):
        raise RuntimeError(f"Seedbed gives up a twin, because the tests share one {type(thing).__name__}")
    request.used[is_copy].add(thing)
    return request.used[is_copy]


def celery(module: Any) -> None:
    @around(module.Task, "apply")
    def apply(old: Any, task: Any, *args: Any, **keys: Any) -> Any:
        """The tests run it eagerly, but a worker may run one task at a time."""
        used, as_worker = use(task), running and task.app.conf.task_always_eager
        try:
            if as_worker and keys.get("retries"):  # a worker waits, and replaces broken connections
                sleep(OUTAGE if keys.get("eta") else max(0, min(keys.get("countdown") or 0, OUTAGE)))
                if "seedbed_django" in sys.modules:
                    sys.modules["seedbed_django"].tidy(500)
            return old(task, *args, **keys)
        except module.Retry as retry:  # with task_eager_propagates
            if not as_worker or not getattr(retry, "sig", None):
                raise
            return retry.sig.apply()
        finally:
            used.discard(task)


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
    if not all([library.commit() for library in own]):
        return call(environ, Message(), True)
    body = environ["wsgi.input"].read()
    environ["wsgi.input"] = BytesIO(body)
    rest = {key: value for key, value in environ.items()
            if not key.startswith(("HTTP_", "CONTENT_", "werkzeug."))}
    headers = [(re.sub("^HTTP_", "", key).replace("_", "-").title(), value)
               for key, value in environ.items() if key.startswith(("HTTP_", "CONTENT_"))]
    line = request_line(environ["REQUEST_METHOD"], environ["PATH_INFO"].encode("latin-1", "replace"),
                        environ.get("QUERY_STRING", ""))
    request = Request(line, headers, body)

    def serve(file: FileIO, environ: Any, first: bool) -> Any:
        with request.serve(file, first) as answer:
            try:
                return call(environ, answer, first)
            finally:
                for library in own:
                    library.tidy(answer.status)

    def serve_copies(file: FileIO) -> None:
        with file:
            for method, path, query, headers, body in iter(lambda: read(file), None):
                environ = dict(rest, REQUEST_METHOD=method, PATH_INFO=unquote(path, "latin-1"),
                               QUERY_STRING=query, **{"wsgi.input": BytesIO(body)})
                for key, value in headers:
                    key = key.upper().replace("-", "_")
                    environ["HTTP_" * (key not in ("CONTENT_TYPE", "CONTENT_LENGTH")) + key] = value
                for library in own * (file is not twin):
                    library.tidy(BEFORE_COPY)
                serve(file, environ, False)

    # With gevent, the read of another thread would block all of them.
    twin = _thread.start_new_thread.__module__ == "_thread" and request.open_twin()
    if twin:
        _thread.start_new_thread(serve_copies, (twin,))
    with begin(name, request) as file:
        try:
            return serve(file, environ, True)
        finally:
            serve_copies(file)


async def asgi(name: str, scope: dict[str, Any], body: bytes,
               call: Callable[[Any, bytes, Message, bool], Any]) -> Any:
    """Like wsgi(), but `call` gets a scope and a body."""
    own = [] if running else libraries
    if not all([await library.run(library.commit) for library in own]):
        return await call(scope, body, Message(), True)
    rest, state = dict(scope), dict(scope.get("state", {}))
    line = request_line(scope["method"], scope["path"].encode(), scope.get("query_string", ""))
    request, loop = Request(line, scope["headers"], body), __import__("asyncio")._get_running_loop()

    async def serve(file: FileIO, scope: Any, body: bytes, first: bool) -> Any:
        with request.serve(file, first) as answer:
            try:
                return await call(scope, body, answer, first)
            finally:
                for library in own:
                    await library.run(library.tidy, answer.status)

    async def serve_copies(file: FileIO) -> None:
        while True:
            # While the test is held, the application's tasks go on.
            again = await loop.run_in_executor(None, read, file) if loop and file is not twin else read(file)
            if not again:
                return file.close()
            method, path, query, headers, body = again
            scope = dict(rest, method=method, path=unquote(path), raw_path=path.encode(),
                         query_string=query.encode(), state=dict(state),
                         headers=[(key.lower().encode(), value.encode("latin-1")) for key, value in headers])
            for library in own * (file is not twin):
                await library.run(library.tidy, BEFORE_COPY)
            await serve(file, scope, body, False)

    def start_twin() -> None:
        loop.remove_reader(twin)
        tasks.append(loop.create_task(serve_copies(twin)))

    twin: Any = loop and request.open_twin()
    tasks: list[Any] = []
    if twin:
        loop.add_reader(twin, start_twin)
    with begin(name, request) as file:
        try:
            return await serve(file, scope, body, True)
        finally:
            await serve_copies(file)
            if twin and not tasks:
                loop.remove_reader(twin)
                twin.close()
