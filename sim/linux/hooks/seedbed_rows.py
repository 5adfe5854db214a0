# SPDX-License-Identifier: Apache-2.0
"""Saves and restores all rows of a database, in place of a test's rollback."""
from __future__ import annotations
from typing import Any

VENDORS = ("postgresql", "mysql", "mariadb")
# These list each table with the columns that can be written.
POSTGRESQL = """SELECT format('%s.%I', relnamespace::regnamespace, relname),
  (SELECT string_agg(quote_ident(attname), ',') FROM pg_attribute WHERE attrelid = c.oid
    AND attnum > 0 AND NOT attisdropped AND attgenerated = '')
  FROM pg_class c WHERE relkind = 'r' AND oid >= 16384 AND relpersistence <> 't'
  AND pg_relation_size(oid) > 0 AND has_table_privilege(oid, 'DELETE') AND NOT EXISTS
  (SELECT FROM pg_depend WHERE classid = c.tableoid AND objid = c.oid AND deptype = 'e')"""
MYSQL = """SELECT CONCAT('`', table_name, '`'), CONCAT('`', column_name, '`')
  FROM information_schema.columns WHERE table_schema = DATABASE()
  AND COALESCE(generation_expression, '') = '' AND table_name NOT IN
  (SELECT table_name FROM information_schema.views WHERE table_schema = DATABASE())
  ORDER BY ordinal_position"""


def ask(cursor: Any, query: str) -> list[Any]:
    cursor.execute(query)
    return list(cursor.fetchall())


def save(cursor: Any, vendor: str) -> dict[str, Any]:
    """Returns the columns and the rows of each table."""
    assert vendor in VENDORS, f"it cannot restore the rows of {vendor}"
    if vendor == "postgresql":
        tables = ask(cursor, POSTGRESQL)
        reads = ",".join(f"(SELECT array_agg(t.*)::text FROM ONLY {name} t)" for name, _ in tables)
        rows = ask(cursor, f"SELECT unnest(ARRAY[{reads}]::text[])")
        return {name: (names, row[0]) for (name, names), row in zip(tables, rows) if row[0]}
    columns: dict[str, str] = {}
    for name, column in ask(cursor, MYSQL):
        columns[name] = f"{columns[name]},{column}" if name in columns else column
    return {name: (names, ask(cursor, f"SELECT {names} FROM {name}")) for name, names in columns.items()}


def may_skip_checks(cursor: Any, vendor: str) -> bool:
    return vendor != "postgresql" or bool(ask(cursor, "SHOW is_superuser")[0][0] == "on")


def restore(cursor: Any, vendor: str, saved: dict[str, Any]) -> None:
    """Needs a transaction, and either may_skip_checks() or deferred foreign keys."""
    now, mysql = save(cursor, vendor), vendor != "postgresql"
    if may_skip_checks(cursor, vendor):
        cursor.execute("SET foreign_key_checks = 0, @seedbed_mode = @@sql_mode, sql_mode = 'NO_AUTO_VALUE_ON_ZERO'"
                       if mysql else "SET LOCAL session_replication_role = replica")
    for name in {**now, **saved}:
        if now.get(name) != saved.get(name):
            names, rows = saved.get(name, ("", None))
            cursor.execute(f"DELETE FROM {'' if mysql else 'ONLY'} {name}")
            if rows and mysql:
                cursor.executemany(f"INSERT INTO {name} ({names}) VALUES ({','.join(['%s'] * len(rows[0]))})", rows)
            elif rows:
                cursor.execute(f"INSERT INTO {name} ({names}) OVERRIDING SYSTEM VALUE "
                               f"SELECT {names} FROM unnest($seedbed${rows}$seedbed$::{name}[])")
    if mysql:
        cursor.execute("SET foreign_key_checks = 1, sql_mode = @seedbed_mode")
