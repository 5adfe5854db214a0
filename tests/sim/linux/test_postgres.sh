#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each isolation level of PostgreSQL passes what it promises, and fails the next one.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/servers.sh"

for server in /usr/lib/postgresql/*/bin/postgres; do :; done
requires "$server"
runs=--set=clients.0.config.isolation judged=--set=clients.0.config.consistency

fails 'G2-item' postgres $runs=repeatable-read $judged=serializable
passes 100 postgres
fails 'incompatible-order|-realtime|-process' postgres \
    --set nodes.variables.OPTIONS=--synchronous_commit=off

# Other uses of shared memory: a parallel query, the restart after the death of
# one process, and the refusal to start beside a process of an earlier server.
cat >s.yaml <<'EOF'
duration: 10 s
nodes:
  count: 1
  variables: {PGDATA: data, PGHOST: /tmp, PGDATABASE: postgres, TZ: UTC}
  command: |
    PATH=$BIN:$PATH
    initdb --auth trust --no-sync >/dev/null
    postgres -k /tmp --parallel_setup_cost=0 --min_parallel_table_scan_size=0 &
    sleep 1
    psql -c 'CREATE TABLE t AS SELECT generate_series(1, 9999) n' \
      -c 'EXPLAIN ANALYZE SELECT sum(n) FROM t'
    writer="SELECT pid FROM pg_stat_activity WHERE backend_type = 'walwriter'"
    kill -KILL $(psql -Atc "$writer"); sleep 3
    psql -Atc "SELECT 'sum ' || sum(n) FROM t"
    kill -STOP $(psql -Atc "SELECT pid FROM pg_stat_activity WHERE pid <> pg_backend_pid()")
    sleep 1; kill -KILL $!; wait; sleep 1
    postgres -k /tmp; sleep 100
EOF
run 0 --set "nodes.variables.BIN=${server%/*}"
printed 'Workers Launched: 2'
printed 'all server processes terminated; reinitializing'
printed 'sum 49995000'
printed 'pre-existing shared memory block .* is still in use'

[ -n "$night" ] || exit 0
fails 'G-single' postgres $runs=read-committed $judged=snapshot-isolation
passes 30 postgres $runs=read-committed $judged=strong-read-committed
passes 30 postgres $runs=repeatable-read $judged=strong-snapshot-isolation
expect 0 "$seedbed" verify linux/postgres
