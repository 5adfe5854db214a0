# SPDX-License-Identifier: Apache-2.0
"""Correct routes. Their tests share a context and a session with them, and roll back."""
import flask
import psycopg
import pytest
from flask_sqlalchemy import SQLAlchemy

app = flask.Flask(__name__)
app.config["SQLALCHEMY_DATABASE_URI"] = "postgresql+psycopg2://postgres@db"
db = SQLAlchemy(app, session_options={"expire_on_commit": False})
Seat = type("Seat", (db.Model,), {"id": db.Column(db.Integer, primary_key=True)})
app.teardown_appcontext(lambda _: "db" in flask.g and flask.g.db.close())


@app.post("/context")
def clear() -> dict[str, int]:
    if "db" not in flask.g:
        flask.g.db = psycopg.connect("host=db user=postgres", autocommit=True)
    return {"count": flask.g.db.execute("DELETE FROM seat").rowcount}


@app.post("/session")
def book() -> dict[str, int]:
    with db.session.begin_nested():
        db.session.add(Seat())
    db.session.commit()
    return {}


@pytest.mark.parametrize("turn", [1, 2])
def test_seats(turn: int) -> None:
    with app.app_context(), db.engine.connect() as connection, pytest.MonkeyPatch.context() as patch:
        db.create_all()
        patch.setitem(db.engines, None, connection)
        connection.begin()
        assert app.test_client().post("/session").status_code == 200
        db.session.add(Seat())
        db.session.flush()
        assert app.test_client().post("/context").json == {"count": 2}
        assert app.test_client().post("/session").status_code == 200
