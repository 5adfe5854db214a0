#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# supertest, httptest.NewServer and Spring Boot show a mistake. Parallel tests raise no false alarm.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
cp -r "$srcdir/tests/frameworks/loopback" app

in_parallel() {
    tested 2 --set clients.0.variables.FIXED=1
    says ' 0 bugs, 0 suspects.*they overlapped'
    says 'overlapped others'
}

with_jest() {
    need_npm loopback express pg jest supertest
    echo '{"jest": {"testRegex": "test.cjs$", "transform": {}}}' >app/package.json
    with_postgres "ln -s $FRAMEWORKS/loopback/node_modules . && node_modules/.bin/jest"
    tested 1
    says ' 1 bug, 0 suspects'
    says '^BUG  *POST /orders fails, and takes effect in .*orders, but not in .*items'
    cp app/orders.test.cjs app/other.test.cjs
    sed -i 's,bin/jest,& --maxWorkers 2,' s.yaml
    in_parallel
    with_postgres "NODE_PATH=$FRAMEWORKS/loopback/node_modules node races.cjs express"
    races
}

with_vitest() {
    need_npm vitest vitest pg
    cat >app/line.test.ts <<'END'
import http from 'node:http';
import pg from 'pg';
type Lines =
  'that the compiler removes';
const pool = new pg.Pool({ host: 'db', user: 'postgres' });
await pool.query('CREATE TABLE orders (id int)');
http.createServer(async (_, answer) => {
  await pool.query('INSERT INTO orders VALUES (1)').catch(() => {});
  answer.end();
}).listen(8000);
test('orders', () => fetch('http://127.0.0.1:8000/orders', { method: 'POST' }));
END
    with_postgres "ln -s $FRAMEWORKS/vitest/node_modules . && node_modules/.bin/vitest run --globals --no-cache line"
    tested 1 --strict
    says 'answers 200, but.*line.test.ts:8\)'
}

with_go() {
    command -v go >/dev/null || need_debian golang-go
    (cd app && go mod init orders && go get github.com/lib/pq && go vet && go test -c)
    with_postgres './orders.test -test.v -test.run "Orders|Items"'
    tested 1
    says '^BUG  *POST /orders answers 200, but'
    with_postgres './orders.test -test.v -test.parallel 2 -test.run "Orders|Items"'
    in_parallel
    with_postgres './orders.test -test.v -test.run Races'
    races
}

with_spring() {
    { command -v mvn && command -v javac; } >/dev/null || need_debian maven default-jdk-headless
    jars=$FRAMEWORKS/spring-boot
    [ -d "$jars" ] || mvn -B -q -f app dependency:copy-dependencies -DoutputDirectory="$jars"
    javac -cp "$jars/*" app/Orders.java
    with_postgres "java -XX:TieredStopAtLevel=1 -cp '$jars/*:.' Orders"
    tested 1 --strict
    half_done /orders
}

[ $# -gt 0 ] || set -- jest vitest go spring
for runner; do
    "with_$runner"
done
