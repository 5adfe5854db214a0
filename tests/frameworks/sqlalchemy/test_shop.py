# SPDX-License-Identifier: Apache-2.0
"""Unless it is FIXED, an order can stay without its line. Each test is rolled back."""
import asyncio
import os
import fastapi.testclient
import flask
import httpx
import pytest
from sqlalchemy import create_engine, text
from sqlalchemy.ext.asyncio import AsyncSession, create_async_engine
from sqlalchemy.orm import Session

engine = create_engine("postgresql+psycopg2://postgres@db")
with engine.begin() as first:
    first.execute(text("CREATE TABLE orders (name text PRIMARY KEY); CREATE TABLE lines (name text REFERENCES orders);"
                       "INSERT INTO orders VALUES ('old'); INSERT INTO lines VALUES ('old')"))


def order(session, body):
    if not session.execute(text("INSERT INTO orders VALUES (:name) ON CONFLICT DO NOTHING"), body).rowcount:
        session.rollback()
        return 409
    if not os.environ.get("FIXED"):
        session.commit()
    session.execute(text("INSERT INTO lines VALUES (:name)"), body)
    session.commit()
    return 201


@pytest.fixture
def session():
    with engine.connect() as db:
        outer = db.begin()
        with Session(db, join_transaction_mode="create_savepoint") as session:
            assert session.scalars(text("TABLE lines")).all() == ["old"]
            session.execute(text("INSERT INTO orders VALUES ('fixture')"))
            yield session
        outer.rollback()


def test_flask(session):
    app = flask.Flask(__name__)
    app.testing = True
    app.post("/flask")(lambda: ({}, order(session, flask.request.json)))
    with app.test_client() as client:
        assert client.post("/flask", json={"name": "a"}).status_code == 201
        assert flask.request.path == "/flask"


def test_transport():
    async def main():
        app = fastapi.FastAPI()

        @app.post("/transport")
        async def post(body: dict):
            async with AsyncSession(db) as session:
                return fastapi.Response("{}", await session.run_sync(order, body))

        async with create_async_engine("postgresql+asyncpg://postgres@db").connect() as db:
            await db.begin()
            async with httpx.AsyncClient(transport=httpx.ASGITransport(app)) as client:
                assert (await client.post("http://test/transport", json={"name": "a"})).status_code == 201

    asyncio.run(main())


def test_starlette(session):
    app = fastapi.FastAPI()
    app.middleware("http")(lambda request, go_on: go_on(request))

    @app.post("/starlette")
    def post(body: dict):
        return fastapi.Response("{}", order(session, body))

    assert fastapi.testclient.TestClient(app).post("/starlette", json={"name": "a"}).status_code == 201
