#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Fresh observations get the rulings of labels.txt. Every third try is made, and all with TEST_FULL=1.
# RECORD=REGEX makes the tries of the matching lines, and stores them.
set -eu
programs=$PWD/tests/sim/seedbed_test/tries
. "${srcdir:-.}/tests/sim/linux/commands.sh"
requires /usr/bin/python3 redis-server /usr/lib/postgresql/*/bin/initdb
here=$srcdir/tests/sim/seedbed_test/tries
cp "$here"/*.py .
: >fix

# initdb costs more than a try, so it runs only once.
postgres="variables: {PATH: '$(printf %s: /usr/lib/postgresql/*/bin)/usr/bin:/bin'}"
cat >s.yaml <<END
duration: 1 min
nodes:
  {count: 1, $postgres, keep: [data.tar], command: "
    initdb -D data -U postgres --auth trust --no-sync --wal-segsize 1; echo host all all all trust >>data/pg_hba.conf;
    tar cf data.tar data; sleep 99"}
END
run 0
find run/kept -name data.tar -exec mv {} . \;

# PROGRAM CASE
scenario() {
    store="name: redis, command: exec redis-server --protected-mode no --hz 1 --save '' --repl-diskless-sync-delay 0" third=
    run="share: [$1.py, lean.py, ways, fix], command: exec env ROUTE='$2' ROUTES='$2' CASE='$2' python3 -S $1.py"
    echo "$2" >ways
    case $1 in
    late) third=", {count: 1, name: worker, $run worker}" ;;
    twins) ! echo "$2" | grep -Eqx "tell|renew|grant" || third=", {count: 1, name: rates, $run api}" ;;
    restarts) store="$store --appendonly yes" ;;
    seats) store="name: db, $postgres, share: [data.tar], command: \"tar xf data.tar;
        exec postgres -D data -k /tmp -h '*' -F -c autovacuum=off -c shared_buffers=2MB -c max_connections=20\"" ;;
    esac
    [ "${2%-*}" != replica ] || third=", {count: 1, name: replica, ${store#*,} --replicaof redis 6379}"
    case $2 in
    *@*) sed "s/ROUTE: [a-z@]*/ROUTE: $2/" "$here/inside.yaml" ;;
    *) echo "{duration: 10 min, end_when: [clients], clients: [{$run tests}],
        nodes: {groups: [{count: 1, $store}, {count: 1, name: api, $run api}$third]}}" ;;
    esac >s.yaml
}

line=0
grep '^[a-z]' "$here/labels.txt" | while IFS='|' read -r case fault statement _; do
    line=$((line + 1))
    if [ -n "${RECORD:-}" ]; then echo "$case|$fault" | grep -Eq "$RECORD"; else [ $((line % $(sample_or_all 3 1))) = 0 ]; fi || {
        sed -n "${line}p" "$here/evidence.jsonl"
        continue
    }
    case $case in *:*) scenario "${case%:*}" "${case#*:}" ;; *) scenario ledger "$case" ;; esac
    "$programs/record_try" s.yaml "$fault" "$statement" </dev/null
done >evidence.jsonl
[ -z "${RECORD:-}" ] || cp evidence.jsonl "$here"
srcdir=$srcdir "$programs/test_rules" evidence.jsonl
