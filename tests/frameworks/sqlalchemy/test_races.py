# SPDX-License-Identifier: Apache-2.0
"""The routes for `races` in common.sh. The route "shared" is correct, but gets the test's session."""
import asyncio
import os
import fastapi.testclient
import flask
import httpx
from sqlalchemy import create_engine, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session

engine = create_engine("postgresql+psycopg2://postgres@db")
shared = Session(engine)
with engine.begin() as first:
    for table in "flask", "starlette", "transport":
        first.execute(text(f"CREATE TABLE {table} (name text)"))


def add(session, table, route):
    if route != "racy" or os.environ.get("FIXED"):
        session.execute(text("SELECT pg_advisory_xact_lock(1)"))
    found = session.scalar(text(f"SELECT count(*) FROM {table} WHERE name = '{route[0]}'"))
    if not found:
        session.execute(text(f"INSERT INTO {table} VALUES ('{route[0]}')"))
    session.commit()
    return 409 if found else 201


def post(table, route):
    return add(shared if route == "shared" else Session(engine), table, route)


def test_flask():
    app = flask.Flask(__name__)
    app.post("/flask/<route>")(lambda route: ({}, post("flask", route)))
    for route in "racy", "locked", "shared":
        assert app.test_client().post("/flask/" + route).status_code == 201


def test_starlette():
    app = fastapi.FastAPI()
    app.post("/starlette/{route}")(lambda route: fastapi.Response("{}", post("starlette", route)))
    for route in "racy", "locked", "shared":
        assert fastapi.testclient.TestClient(app).post("/starlette/" + route).status_code == 201


def test_transport():
    app = fastapi.FastAPI()
    db = create_async_engine("postgresql+asyncpg://postgres@db")

    @app.post("/transport/{route}")
    async def post_async(route):
        async with AsyncSession(db) as session:
            return fastapi.Response("{}", await session.run_sync(add, "transport", route))

    async def main():
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app)) as client:
            for route in "racy", "locked":
                assert (await client.post("http://test/transport/" + route)).status_code == 201

    asyncio.run(main())
