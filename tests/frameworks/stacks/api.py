# SPDX-License-Identifier: Apache-2.0
"""Threads, tasks and greenlets that compete for one connection."""
import asyncio
import http.server
from concurrent.futures import ThreadPoolExecutor

import asyncpg
import gevent
import uvloop
from sqlalchemy import create_engine, text
from sqlalchemy.ext.asyncio import create_async_engine

engine = create_engine("postgresql+psycopg2://postgres@db", pool_size=1, max_overflow=0)


def first() -> None:
    with engine.connect() as db:
        db.execute(text("SELECT * FROM t_first"))  # at t_first


def second() -> None:
    with engine.connect() as db:
        db.execute(text("SELECT * FROM t_second"))  # at t_second


async def tasks() -> None:
    async with create_async_engine("postgresql+asyncpg://postgres@db").connect() as db:
        await db.execute(text("SELECT * FROM t_async"))  # at t_async
        await asyncio.gather(db.execute(text("SELECT * FROM t_gather")))  # at t_gather
        await db.run_sync(
            lambda inner: inner.execute(text("SELECT * FROM t_inner")))  # at t_inner
        asyncio.ensure_future(db.execute(text("SELECT * FROM t_orphan")))  # no t_orphan
        await asyncio.sleep(0.1)
    with engine.connect() as plain:
        await asyncio.to_thread(plain.execute, text("SELECT * FROM t_thread"))  # at t_thread


async def pooled() -> None:
    pool = await asyncpg.create_pool("postgresql://postgres@db", min_size=1, max_size=1)

    async def rival() -> None:
        await pool.execute("SELECT * FROM t_rival")  # at t_rival

    other = asyncio.create_task(rival())
    await pool.execute("SELECT * FROM t_uvloop")  # at t_uvloop
    await other
    async with create_async_engine("postgresql+asyncpg://postgres@db").connect() as db:
        await db.execute(text("SELECT * FROM t_prepared"))  # at t_prepared


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        with ThreadPoolExecutor() as threads:
            threads.submit(first)
            threads.submit(second)
        asyncio.run(tasks())
        uvloop.run(pooled())
        gevent.spawn(
            lambda: engine.connect().execute(text("SELECT * FROM t_green"))).get()  # at t_green
        self.send_response(204)
        self.end_headers()


http.server.HTTPServer(("", 8080), Handler).serve_forever()
