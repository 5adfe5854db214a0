#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Reads PostgreSQL. With the argument `mysqld` or `mongod`, it reads that server, or fails.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/stores/reading.sh"
servers=${1:-postgres} tested=

# PROGRAM...: fails if one is missing. Otherwise begins s.yaml with a node that has them.
has() {
    case " $servers " in *" ${1##*/} "*) ;; *) return 1 ;; esac
    path=/usr/bin:/bin shares=
    for program; do
        program=$(PATH=$PATH:/usr/sbin && available "$program" && command -v "$program") || return 1
        path=${program%/*}:$path prefix=${program%/*/*}
        case $prefix in /usr*) ;; *) shares="$shares $prefix" ;; esac
    done
    tested=1
    cat >s.yaml <<END
duration: 99 s
nodes:
  count: 1
  share: {$(for prefix in $shares; do echo "$prefix: $prefix,"; done | sort -u | xargs)}
  variables:
    PATH: $path
END
}

if has /usr/lib/postgresql/*/bin/postgres; then
    cat >>s.yaml <<'END'
    POSTGRES_USER: shop
    POSTGRES_PASSWORD_FILE: secret
    TZ: UTC
  command: |
    printf 'a b' >secret
    initdb -D data -U shop --auth md5 --pwfile secret --no-sync >/dev/null
    postgres -D data -k /tmp -p 6000 &
    sleep 1
    PGPASSWORD='a b' psql -h /tmp -p 6000 postgres shop <<'.'
    CREATE DATABASE shop;
    CREATE DATABASE "o'; `x` \q";
    \c "o'; `x` \q"
    CREATE SCHEMA s CREATE TABLE "t""; %s'" ("c'%I" int);
    INSERT INTO s."t""; %s'" VALUES (1);
    \c shop
    CREATE TABLE orders (note text, id int PRIMARY KEY, paid time);
    INSERT INTO orders VALUES (E'a\nb', 2, now()), (NULL, 1, NULL);
    CREATE VIEW v AS TABLE orders;
    CREATE TEMP TABLE scratch AS SELECT 1;
    CREATE TABLE big AS SELECT generate_series(1, 9000) n, 'a' v, now() t, now() paid, now() last_use, 'at ' || now() note, 1767225600 s;
    CREATE TABLE mid AS SELECT generate_series(1, 1001) n;
    CREATE TABLE emptied AS SELECT n FROM big;
    DELETE FROM emptied WHERE n > 1;
    SELECT format('CREATE TABLE %s (n int, until timestamptz) PARTITION BY LIST (n);
      CREATE TABLE %1$s_1 PARTITION OF %1$s FOR VALUES IN (1); CREATE TABLE %1$s_2 PARTITION OF %1$s DEFAULT;
      INSERT INTO %1$s VALUES (1, now()), (2, now() + ''30 days'')', unnest('{x,y}'::text[])) \gexec
    CREATE TABLE named AS SELECT 1 a;
    CREATE TABLE parent (n int PRIMARY KEY);
    CREATE TABLE child (n int REFERENCES parent ON UPDATE CASCADE);
    INSERT INTO parent VALUES (1); INSERT INTO child VALUES (1);
    SELECT pg_sleep_until('2026-01-01 00:00:09.5');
    UPDATE parent SET n = 2; ALTER TABLE named RENAME a TO b;
    UPDATE big SET v = 'b', t = now(), paid = NULL, last_use = NULL, note = 'at ' || now(), s = s + 1 WHERE n = 7;
    UPDATE mid SET n = n; DELETE FROM x_1; UPDATE x SET until = until + '30 days';
    SELECT pg_sleep_until('2026-01-01 00:00:11');
    BEGIN; LOCK orders; SELECT pg_sleep(50);
    .
END
    echo '- {kind: "lost: n1 y_1, n1 z", reason: old}' >seedbed-known.yaml
    only='n1 [^m]|sums|mid [hi]' reads 9 10 12 <<'END'
9 n1 big has 9000 rows
9 n1 big has new sums: n v t paid last_use note s
9 n1 child: n=1
9 n1 emptied: n=1
9 n1 mid has new sums: n
9 n1 named: a=1
9 n1 o'; `x` \\q.s.t"; %s': c'%I=1
9 n1 orders: id=1 | note=NULL | paid=NULL
9 n1 orders: id=2 | note=a\nb | paid=TIME
9 n1 parent: n=1
9 n1 x: n=1 | until=TIME
9 n1 x: n=2 | until=TIME+30 days
9 n1 y_1: n=1 | until=TIME
9 n1 y_2: n=2 | until=TIME+30 days
10 n1 emptied is the same
10 n1 o'; `x` \\q.s.t"; %s' is the same
10 n1 orders is the same
10 n1 y_1 is the same
10 n1 y_2 is the same
10 n1 big has 9000 rows
10 n1 big has new sums: v paid
10 n1 child: n=2
10 n1 mid has new sums:
10 n1 named: b=1
10 n1 parent: n=2
10 n1 x: n=2 | until=TIME+60 days
12 n1 is unread
END
    says 'lock timeout'
fi

if has mysqld mysql; then
    cat >>s.yaml <<'END'
    MYSQL_DATABASE: shop
    MYSQL_USER: app
    MYSQL_PASSWORD: a b
  command: |
    set -- --no-defaults --datadir=$PWD/data
    case $(mysqld --version) in
    *Maria*) mariadb-install-db "$@" --auth-root-authentication-method=normal --skip-test-db ;;
    *) mysqld "$@" --initialize-insecure ;;
    esac
    mysqld "$@" --socket=/tmp/s &
    sleep 5
    mysql -S /tmp/s -u root <<'.'
    CREATE USER app IDENTIFIED BY 'a b'; GRANT SELECT ON *.* TO app;
    ALTER USER root@localhost IDENTIFIED BY 'random';
    CREATE DATABASE other; CREATE TABLE other.`t``; '` AS SELECT 1 `c'```;
    CREATE DATABASE shop;
    USE shop
    CREATE TABLE orders (note text, id int PRIMARY KEY, paid datetime, raw blob);
    INSERT INTO orders VALUES ('a\nb', 2, now() + INTERVAL 30 DAY, 0xff001f), (NULL, 1, NULL, '');
    CREATE VIEW v AS SELECT * FROM orders;
    CREATE TABLE big (paid time, last_use time) AS WITH RECURSIVE r AS (SELECT 1 n UNION SELECT n + 1 FROM r WHERE n < 50)
      SELECT r.n, 'a' v, now() t, CONCAT('at ', now()) note, 1767225600 s FROM r, r s;
    CREATE TABLE mid AS SELECT n FROM big LIMIT 1001;
    SET @rest = 1767225638 - UNIX_TIMESTAMP(); DO SLEEP(@rest);
    UPDATE big SET v = 'b', t = now(), paid = now(), last_use = now(), note = CONCAT('at ', now()), s = s + 1 LIMIT 1;
    SET @rest = 1767225641 - UNIX_TIMESTAMP(); DO SLEEP(@rest);
    LOCK TABLES orders WRITE; DO SLEEP(50);
    .
END
    only='n1 [^m]|sums|mid [hi]' reads 36 40 43 <<'END'
36 n1 big has 2500 rows
36 n1 big has new sums: paid last_use n v t note s
36 n1 mid has new sums: n
36 n1 orders: id=1 | note=NULL | paid=NULL | raw=
36 n1 orders: id=2 | note=a\nb | paid=TIME+30 days | raw=\xff\0^_
36 n1 other.t`; ': c'`=1
40 n1 mid is the same
40 n1 orders is the same
40 n1 other.t`; ' is the same
40 n1 big has 2500 rows
40 n1 big has new sums: paid v
43 n1 is unread
END
    says 'Lock wait timeout'
fi

if has mongod mongo mongodump; then
    cat >>s.yaml <<'END'
    MONGO_INITDB_ROOT_USERNAME: boss
    MONGO_INITDB_ROOT_PASSWORD: a b
  command: |
    mongod --dbpath . --auth &
    sleep 5
    mongo admin --eval '
      db.createUser({user: "boss", pwd: "a b", roles: ["root"]}); db.auth("boss", "a b");
      db = db.getSiblingDB("shop");
      db.orders.insert({_id: ObjectId("0123456789abcdef01234567"), paid: new Date(Date.now() + 864e7), r: /a/i, to: {a: {b: 1}, c: {}},
        items: [{n: NumberInt(-1)}, 1.5, null, true, NumberLong(7)], note: "a\nb", raw: HexData(0, "ff")});
      db.createView("v", "orders", []);
      db.big.insert(Array.from(Array(2001), () => ({n: 1, t: new Date(), text: "x".repeat(34000)})));
      sleep(1767225618000 - Date.now()); db.big.update({}, {$set: {n: 2, t: new Date()}})'
    sleep 6; kill -STOP $!; sleep 99
END
    only='^(12|25)|sums' reads 12 20 25 <<'END'
12 n1 shop.big has 2001 rows
12 n1 shop.big has new sums: _id n t text
12 n1 shop.orders: _id=TIME89abcdef01234567 | paid=TIME+100 days | r=0x61006900 | to.a.b=1 | to.c={} | items=[{n=-1}, 1.5, NULL, true, 7] | note=a\x0ab | raw=0xff
20 n1 shop.big has new sums: n
25 n1 is unread
END
fi
[ -n "$tested" ] || [ $# = 0 ] || fail "$1 or its clients are not installed"
[ -n "$tested" ] || exit 77
