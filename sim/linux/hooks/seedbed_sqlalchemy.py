# SPDX-License-Identifier: Apache-2.0
"""Commits the outer transaction of a fixture before each request. Its
sessions then use the engine, and its rollback restores the rows."""
from __future__ import annotations
import sys
from contextlib import closing, suppress
from typing import Any
from weakref import WeakKeyDictionary
from sqlalchemy import engine, event, pool, util
from seedbed_marks import BEFORE_COPY, around, is_taken, libraries, note, running, use
from seedbed_rows import may_skip_checks, restore, save

outer: dict[Any, Any] = {}  # for each connection, its saved rows or None
binds: WeakKeyDictionary[Any, Any] = WeakKeyDictionary()  # of sessions
errors: list[bool] = []  # since the last request: True for a broken connection


def commit() -> bool:
    for db, rows in list(outer.items()):
        try:
            if rows is None:  # another connection still sees the rows from before the test
                with closing(db.engine.raw_connection()) as other:
                    assert other.dbapi_connection is not db.connection.dbapi_connection
                    assert may_skip_checks(other.cursor(), db.dialect.name)
                    if db.dialect.name == "postgresql":
                        other.cursor().execute("SET LOCAL lock_timeout = 100")
                    rows = save(other.cursor(), db.dialect.name)
            note("hook sqlalchemy")
            for session in [one for one, bind in binds.items() if bind is db]:
                expires, session.expire_on_commit = session.expire_on_commit, False
                try:
                    session.commit()
                finally:
                    session.expire_on_commit = expires
            db.connection.commit()
            outer[db] = rows
        except Exception:
            if outer.get(db) is None:
                note("transaction sqlalchemy")
                return False
    return True


def tidy(status: int) -> None:
    """Tests often share one session with all requests, but a server would not."""
    for session in list(binds) if status >= 500 or any(errors) else []:
        with suppress(Exception):
            if not is_taken(session):
                session.rollback()
                if status == BEFORE_COPY:
                    session.expire_all()
    errors.clear()


async def run(function: Any, *args: Any) -> Any:
    if "sqlalchemy.ext.asyncio" in sys.modules and "greenlet" in sys.modules:
        return await util.greenlet_spawn(function, *args)
    return function(*args)


def begin(old: Any, db: Any) -> Any:
    caller = sys._getframe(1).f_back  # None with asyncio
    if db.dialect.name == "sqlite":
        note("store sqlite")
    elif not running and not (caller and caller.f_globals["__name__"].startswith("sqlalchemy.")):
        outer.setdefault(db, None)
    return old(db)


def roll_back(db: Any) -> None:
    rows = outer.pop(db, None)
    if rows is not None:
        try:
            for session in [one for one, bind in binds.items() if bind is db]:
                session.close()
            db.connection.rollback()
            restore(db.connection.cursor(), db.dialect.name, rows)
            db.connection.commit()
        except Exception:  # a broken connection would roll back, too
            db.engine.dispose()
            with closing(db.engine.raw_connection()) as other:
                restore(other.cursor(), db.dialect.name, rows)
                other.commit()


def connect(old: Any, transaction: Any, bind: Any, *args: Any, **keys: Any) -> Any:
    session = transaction.session
    if bind is not getattr(binds.get(session), "engine", None):  # an inner transaction passes the engine on
        binds[session] = bind
    bind = bind if outer.get(bind) is None else bind.engine
    use(session)
    if isinstance(bind, engine.Connection) or isinstance(getattr(bind, "pool", None), pool.StaticPool):
        use(bind)
    return old(transaction, bind, *args, **keys)


def orm(module: Any) -> None:
    around(module.session.SessionTransaction, "_connection_for_bind")(connect)
    around(engine.Connection, "begin")(begin)
    for name in "before_attach", "before_commit":
        event.listen(module.Session, name, lambda session, *_: use(session))
    event.listen(engine.Engine, "commit", lambda db: outer.pop(db, None))
    event.listen(engine.Engine, "rollback", roll_back)
    event.listen(engine.Engine, "handle_error", lambda error: errors.append(error.is_disconnect or not error.connection))
    libraries.append(sys.modules[__name__])
