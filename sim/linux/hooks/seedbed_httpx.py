# SPDX-License-Identifier: Apache-2.0
"""Marks the requests of ASGITransport, and of the TestClient of Starlette and FastAPI."""
from __future__ import annotations
from copy import copy
from functools import partial
from typing import Any
from seedbed_marks import Message, around, asgi, note


async def serve(app: Any, scope: Any, receive: Any, send: Any) -> None:
    async def call(scope: Any, body: bytes, answer: Message, first: bool) -> None:
        unread = [{"type": "http.request", "body": body, "more_body": False}]
        sent = []

        async def give() -> Any:
            return unread.pop() if unread else await receive()

        async def take(event: Any) -> None:
            if event["type"] in ("http.response.start", "http.response.body"):
                sent.append(event)
            if event["type"] == "http.response.body" and not event.get("more_body"):
                answer.status, answer.headers = int(sent[0]["status"]), sent[0].get("headers", [])
                answer.body = b"".join(one.get("body", b"") for one in sent if scope["method"] != "HEAD")
                held.extend([event] * first)
            elif first:
                await send(event)

        await app(scope, give, take)

    if scope["type"] != "http":
        await app(scope, receive, send)
        return
    held: list[Any] = []  # the end of the answer, with which the test would go on
    parts = [await receive()]
    while parts[-1].get("more_body"):
        parts.append(await receive())
    try:
        await asgi("httpx", scope, b"".join(part.get("body", b"") for part in parts), call)
    finally:
        for event in held:
            await send(event)


def handle(old: Any, self: Any, *args: Any, **keys: Any) -> Any:
    if hasattr(self, "app"):
        self = copy(self)  # tests may use the attribute
        self.app = partial(serve, self.app)
    else:
        note("aside httpx: the transport has no app")
    return old(self, *args, **keys)


def transport(module: Any) -> None:
    around(module.ASGITransport, "handle_async_request")(handle)


def starlette(module: Any) -> None:
    around(module._TestClientTransport, "handle_request")(handle)
