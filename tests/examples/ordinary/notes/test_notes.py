# SPDX-License-Identifier: Apache-2.0
import time

import psycopg2
import pytest
import requests


def call(method, path="", body=None):
    return requests.request(method, "http://api:8000/notes" + path, data=body, timeout=5)


@pytest.fixture(scope="session")
def database():
    connection = psycopg2.connect("host=postgres user=notes password=notes connect_timeout=5 "
                                  "tcp_user_timeout=5000 keepalives_idle=2 keepalives_interval=1")
    connection.autocommit = True
    return connection


@pytest.fixture
def note():
    path = "/" + call("POST", body="buy some milk").json()["id"]
    yield path
    call("DELETE", path)


def test_create(database):
    reply = call("POST", body="hello")
    assert reply.status_code == 201
    cursor = database.cursor()
    cursor.execute("SELECT body FROM notes WHERE id = %s", [reply.json()["id"]])
    assert cursor.fetchall() == [("hello",)]


def test_update(note):
    call("PUT", note, "buy bread")
    assert call("GET", note).json()["body"] == "buy bread"


def test_words_are_counted(note):
    deadline = time.time() + 5
    while (words := call("GET", note).json()["words"]) is None and time.time() < deadline:
        time.sleep(0.2)
    assert words == 3


@pytest.mark.parametrize("body", ["a", "b c"])
def test_note_does_not_expire(body):
    path = "/" + call("POST", body=body).json()["id"]
    time.sleep(3)
    assert call("GET", path).json().get("body") == body


def test_delete(note):
    assert call("DELETE", note).ok
    assert call("GET", note).status_code == 404


@pytest.mark.parametrize("column", ["id", "body"])
def test_column_is_filled(database, column):
    cursor = database.cursor()
    cursor.execute(f"SELECT count(*) FROM notes WHERE {column} = ''")
    assert cursor.fetchone() == (0,)
