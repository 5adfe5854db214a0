#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The experiment `late` finds the starts of real jobs, and the stream of a real replica.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
need_debian redis-server postgresql
need_pip queues 'celery[redis]' psycopg2-binary
need_npm bullmq bullmq ioredis pg
find_runtimes
cp "$srcdir"/tests/frameworks/jobs/*.* .
printf 'CREATE TABLE %s (name text PRIMARY KEY, text text);\n' sources pay publish visit >schema.sql
echo 'CREATE TABLE jobs (id serial, name text, text text);' >>schema.sql

# KIND FIXED
scenario() {
    app='python3 app.py' suite=Jobs packages=$FRAMEWORKS/queues
    postgres="exec postgres -D data -k /tmp -h '*' -F -B 128 -N 20 -c autovacuum=off"
    [ "$1" != bullmq ] || app='node app.cjs' packages=$FRAMEWORKS/bullmq/node_modules
    other="name: worker, command: sleep 10; exec $app worker"
    [ "$1" != replica ] ||
        suite=Replica other="name: replica, command: sleep 10; pg_basebackup -h db -U postgres -D data -RN -c fast; $postgres"
    printf %s "$2" >fixed
    cat >s.yaml <<END
duration: 30 min
end_when: [clients]
experiments: {default: off, late: strict}
nodes:
  share: [app.py, app.cjs, schema.sql, fixed, $packages$runtimes]
  variables:
    KIND: $1
    PATH: "$(printf %s: /usr/lib/postgresql/*/bin)$path"
    PYTHONPATH: $packages
    NODE_PATH: $packages
  groups:
    - name: db
      count: 1
      command: |
        initdb -D data -U postgres -E UTF8 --auth trust --no-sync >/dev/null
        printf 'host %s all all trust\\n' all replication >>data/pg_hba.conf
        postgres --single -F -D data postgres <schema.sql
        $postgres
    - {count: 1, name: redis, command: exec redis-server --protected-mode no --hz 1}
    - {count: 1, name: api, command: sleep 10; exec $app api}
    - {count: 1, $other}
clients: [{command: sleep 30; python3 -m unittest -v suite.$suite, share: [suite.py]}]
END
}

# shellcheck disable=SC2034  # for tested
experiment=late
[ $# -gt 0 ] || set -- table celery bullmq replica
for kind; do
    scenario "$kind" 0
    tested 1
    if [ "$kind" = replica ]; then
        says '1 bug, 0 suspects'
        says '^BUG .*GET /profile answers'
    else
        says '2 bugs, 0 suspects'
        says '^BUG .*pay gains 0 rows'
        says '^BUG .*publish has text=old'
    fi
    scenario "$kind" 1
    [ "$kind" != table ] || expect 0 "$seedbed" retest out
    tested 0 --strict
    grep -q ' late [1-9]' out/report.html || fail 'no message was held'
done
