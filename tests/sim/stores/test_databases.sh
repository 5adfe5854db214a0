#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Reads the real servers that are installed. MySQL and MongoDB need the argument `night`.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/stores/reading.sh"
night=${1:-} tested=

# PROGRAM...: fails if one is missing. Otherwise begins s.yaml with a node that has them.
has() {
    path=/usr/bin:/bin shares=
    for program; do
        program=$(PATH=$PATH:/usr/sbin command -v "$program") || return 1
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

if has redis-server redis-cli; then
    cat >>s.yaml <<'END'
    SECRET: a b'c
  command: |
    redis-server --port 7000 --requirepass "$SECRET" &
    sleep 1
    redis-cli -p 7000 -a "$SECRET" <<'.'
    SET user:17 "a\nb"
    SET user:abcdefab-1111-abcd-2222-333333333333 c
    SET session x EX 50
    RPUSH jobs a a
    HSET h f 1 g 2
    ZADD z 1767225600.5 m
    XADD s * f 1 g 2
    EVAL "for i = 1, 2001 do redis.call('SADD', 'big' .. ':' .. i % 2, i) end" 0
    SELECT 3
    SADD tags x
    .
    sleep 2; redis-cli -p 7000 -a "$SECRET" CONFIG SET requirepass other; wait
END
    reads 2 4 <<'END'
2 n1 3.tags: key=tags, value=x
2 n1 big:# has 2001 rows
2 n1 h: key=h, f=1
2 n1 h: key=h, g=2
2 n1 jobs: key=jobs, value=a
2 n1 jobs: key=jobs, value=a
2 n1 s: key=s, id=TIME, f=1, g=2
2 n1 user:#: key=user:17, value=a\x0ab
2 n1 user:#: key=user:abcdefab-1111-abcd-2222-333333333333, value=c
2 n1 z: key=z, value=m, score=TIME
4 n1 is unread
END
    says NOAUTH

    # Only a request shows this server and its port.
    has redis-server redis-cli
    cat >>s.yaml <<'END'
    SERVER: redis-server --port 7001 --protected-mode no
  command: $SERVER
clients: [{count: 1, command: sleep 1; redis-cli -h n1 -p 7001 SET a b; sleep 9}]
END
    echo '2 n1 a: key=a, value=b' | reads 2
fi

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
    CREATE TABLE orders (id int, note text, paid time);
    INSERT INTO orders VALUES (2, E'a\nb', now()), (1, NULL, NULL);
    CREATE VIEW v AS TABLE orders;
    CREATE TEMP TABLE scratch AS SELECT 1;
    CREATE TABLE big AS SELECT generate_series(1, 9000) n;
    CREATE TABLE emptied AS TABLE big;
    DELETE FROM emptied WHERE n > 1;
    SELECT pg_sleep_until('2026-01-01 00:00:11');
    BEGIN; LOCK orders; SELECT pg_sleep(50);
    .
END
    reads 10 12 <<'END'
10 n1 big has 9000 rows
10 n1 emptied: n=1
10 n1 o'; `x` \\q.s.t"; %s': c'%I=1
10 n1 orders: id=1, note=NULL, paid=NULL
10 n1 orders: id=2, note=a\nb, paid=TIME
12 n1 is unread
END
    says 'lock timeout'
fi

if [ -n "$night" ] && has mysqld mysql; then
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
    CREATE TABLE orders (id int, note text, paid time, raw blob);
    INSERT INTO orders VALUES (2, 'a\nb', now(), 0xff00), (1, NULL, NULL, '');
    CREATE VIEW v AS SELECT * FROM orders;
    CREATE TABLE big AS WITH RECURSIVE r AS (SELECT 1 n UNION SELECT n + 1 FROM r WHERE n < 50) SELECT r.n FROM r, r s;
    SET @rest = 1767225641 - UNIX_TIMESTAMP(); DO SLEEP(@rest);
    LOCK TABLES orders WRITE; DO SLEEP(50);
    .
END
    reads 40 43 <<'END'
40 n1 big has 2500 rows
40 n1 orders: id=1, note=NULL, paid=NULL, raw=
40 n1 orders: id=2, note=a\nb, paid=TIME, raw=\xff\0
40 n1 other.t`; ': c'`=1
43 n1 is unread
END
    says 'Lock wait timeout'
fi

if [ -n "$night" ] && has mongod mongo mongodump; then
    cat >>s.yaml <<'END'
    MONGO_INITDB_ROOT_USERNAME: boss
    MONGO_INITDB_ROOT_PASSWORD: a b
  command: |
    mongod --dbpath . --auth &
    sleep 5
    mongo admin --eval '
      db.createUser({user: "boss", pwd: "a b", roles: ["root"]}); db.auth("boss", "a b");
      db = db.getSiblingDB("shop");
      db.orders.insert({_id: ObjectId("0123456789abcdef01234567"), paid: new Date(), r: /a/i,
        items: [{n: NumberInt(-1)}, 1.5, null, true, NumberLong(7)], note: "a\nb", raw: HexData(0, "ff")});
      db.createView("v", "orders", []);
      db.big.insert(Array.from(Array(2001), () => ({})))'
    sleep 10; kill -STOP $!; sleep 99
END
    reads 12 25 <<'END'
12 n1 shop.big has 2001 rows
12 n1 shop.orders: _id=TIME89abcdef01234567, paid=TIME, r=0x61006900, items=[{n=-1}, 1.5, NULL, true, 7], note=a\x0ab, raw=0xff
25 n1 is unread
END
fi
[ -n "$tested" ] || exit 77
