# SPDX-License-Identifier: Apache-2.0
"""Marks the requests of Django's test clients. A TestCase commits at its first
request, so a test without one runs as ever."""
from __future__ import annotations
import sys
from contextlib import suppress
from copy import copy
from functools import lru_cache
from threading import get_ident
from traceback import walk_stack
from typing import Any
from django.conf import settings
from django.contrib.auth import hashers
from django.db import connections, transaction
from seedbed_marks import Message, around, asgi, libraries, note, running, served, write_note, wsgi
from seedbed_rows import restore, save

# The rows at the start of each atomic block of TestCase, the outermost first.
saved: dict[Any, Any] = {}
committed: set[Any] = set()
# The salts that fixtures have got in each open block, and those of blocks that have ended.
used_salts: list[list[tuple[Any, Any]]] = []
free_salts: dict[Any, list[Any]] = {}


def databases() -> Any:
    return connections.all() if settings.configured else []


def commit() -> bool:
    for db in databases():
        blocks = [one for one in saved if connections[one.using] is db and one not in committed]
        if db.vendor == "sqlite" and db.connection:
            note("store sqlite")
        elif db.in_atomic_block:
            if len(blocks) != len(db.savepoint_ids) + 1 or db.needs_rollback:
                note("transaction django")
                return False
            note("hook django")
            committed.update(blocks)
            log, db.run_on_commit = db.queries_log.copy(), []
            for block in reversed(blocks):
                block.__exit__(None, None, None)
            db.queries_log = log  # for assertNumQueries
    return True


def tidy(status: int) -> None:
    for db in databases():
        if db.errors_occurred and db.connection and not db.in_atomic_block:
            db.errors_occurred = False
            if not db.is_usable():
                db.close()


async def run(function: Any, *args: Any) -> Any:
    from asgiref.sync import sync_to_async
    return await sync_to_async(function, thread_sensitive=True)(*args)


def enter(old: Any, cls: Any) -> Any:
    blocks = old(cls)
    for alias, block in blocks.items():
        db = connections[alias]
        try:
            if db.settings_dict["TEST"]["MIRROR"]:
                saved[block] = None
            elif db.vendor != "sqlite":
                with transaction.atomic(alias), db.connection.cursor() as cursor:
                    saved[block] = save(cursor, db.vendor)
        except Exception as error:
            note(f"aside django: {error}")
    return blocks


def roll_back(old: Any, cls: Any, blocks: Any) -> None:
    for alias, block in reversed(list(blocks.items())):
        db, rows = connections[alias], saved.pop(block, None)
        if block in committed:
            committed.remove(block)
            tidy(200)
            if rows is not None:
                with transaction.atomic(alias), db.connection.cursor() as cursor:
                    restore(cursor, db.vendor, rows)
            block.__enter__()  # Django rolls it back
    old(cls, blocks)


def free(old: Any, *args: Any) -> None:
    old(*args)
    for hasher, value in reversed(used_salts.pop()):
        free_salts.setdefault(hasher, []).append(value)


def salt(old: Any, self: Any) -> Any:
    """Fixtures get the salts of rows that are gone, so that their hashes are in the cache."""
    if running or not used_salts:
        return old(self)
    hasher = type(self), getattr(self, "salt_entropy", 0)
    value = free_salts[hasher].pop() if free_salts.get(hasher) else old(self)
    used_salts[-1].append((hasher, value))
    return value


def cache_hashes(module: Any) -> None:
    """One hash takes seconds, and many suites make a user for each test."""
    @around(module.TestCase, "_enter_atomics")
    def begin(old: Any, cls: Any) -> Any:
        used_salts.append([])
        return old(cls)

    around(module.TestCase, "_rollback_atomics")(free)
    around(hashers.PBKDF2PasswordHasher, "salt")(salt)
    hashers.pbkdf2 = lru_cache(4096)(hashers.pbkdf2)


def fill(answer: Message, response: Any) -> Any:
    answer.status, answer.headers = int(response.status_code), list(response.items())
    answer.headers += [("Set-Cookie", one.OutputString()) for one in response.cookies.values()]
    answer.body = b"" if response.streaming else response.content
    return response


def handle(old: Any, self: Any, environ: Any) -> Any:
    def call(environ: Any, answer: Message, first: bool) -> Any:
        handler = self if first else copy(self)
        if not first:  # a server would not keep the user that a test has forced
            with suppress(Exception):
                handler._force_user = copy(self._force_user)
                handler._force_user.refresh_from_db()
        try:
            return fill(answer, old(handler, environ))
        finally:
            if get_ident() != thread:
                connections.close_all()

    thread = get_ident()
    return wsgi("django", environ, call)


def store(old: Any, *args: Any, **keys: Any) -> None:
    """The test gets only the exceptions and templates of its own request."""
    if not served.get()[1]:
        old(*args, **keys)


async def handle_async(old: Any, self: Any, scope: Any) -> Any:
    async def call(scope: Any, body: bytes, answer: Message, first: bool) -> Any:
        scope["_body_file"] = sys.modules["django.test.client"].FakePayload(body)
        return fill(answer, await old(self, scope))

    return await asgi("django", scope, scope["_body_file"].read() if "_body_file" in scope else b"", call)


def mails(module: Any) -> None:
    """Django's test runner keeps mails in memory, whatever the settings say."""
    known: set[tuple[str, str]] = set()

    @around(module.EmailBackend, "send_messages")
    def send(old: Any, self: Any, messages: Any) -> Any:
        messages = list(messages)
        count = old(self, messages)
        # A logger's report of an error is no effect of the request.
        if running and all(frame.f_globals.get("__name__") != "logging" for frame, _ in walk_stack(None)):
            for one in messages:
                text = f"mail to {', '.join(map(str, one.recipients()))}: {one.subject} {one.body}"
                ids = {(value, text) for name, value in one.extra_headers.items() if name.lower() == "message-id"}
                if one.recipients() and not ids & known:
                    write_note(text, 4000)
                known.update(ids)
        return count


def client(module: Any) -> None:
    # If a name is missing, nothing has been replaced yet.
    changes: list[Any] = [
        (around(module.TestCase, "_enter_atomics"), enter),
        (around(module.TestCase, "_rollback_atomics"), roll_back),
        (around(getattr(module.client, "ClientMixin", module.Client), "store_exc_info"), store),
        (around(module.client, "store_rendered_templates"), store),
        (around(module.client.ClientHandler, "__call__"), handle)]
    if hasattr(module, "AsyncClient"):
        changes.append((around(module.client.AsyncClientHandler, "__call__"), handle_async))
    for replace, function in changes:
        replace(function)
    libraries.append(sys.modules[__name__])
    cache_hashes(module)
