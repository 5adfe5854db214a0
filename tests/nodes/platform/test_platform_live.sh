#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scripts of the scenarios experiment-*.yaml against the live nodes of
# seedbed-platform: two of them, or with TEST_FULL=1 all, and a Prometheus server.
#
#     test_platform_live.sh [NAME]...
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
scripts=$scenarios/platform
cd "$folder"
trap 'stop ./*.pid; rm -rf "$folder"' EXIT
trap 'exit 1' HUP INT TERM

# start NAME COMMAND...
start() {
    own=$1
    shift
    : >"$own.out"
    "$@" >>"$own.out" 2>&1 &
    echo $! >"$own.pid"
}

stop() {
    for file; do
        [ -f "$file" ] || continue
        kill -"${signal:-TERM}" "$(cat "$file")" 2>/dev/null || :
        wait "$(cat "$file")" 2>/dev/null || :
        rm "$file"
    done
}

# await NAME COMMAND...: repeats the command until it succeeds, while NAME runs.
await() {
    own=$1
    shift
    for _ in $(seq 1200); do
        ! "$@" || return 0
        kill -0 "$(cat "$own.pid")" || break
        sleep 0.1
    done
    fail "waited in vain for $*: $(tail -n 20 "$own.out")"
}

start_platform() {
    # A shell starts its background commands with SIGINT ignored.
    start platform env --default-signal=INT setsid "$build/seedbed-platform" \
        --port 0 cluster gateway_secret=only-for-tests-0123456789abcdefghij \
        "gateway_users=admin:admin-password:admin \
tenant1:tenant1-password:experimenter:tenant1 tenant2:tenant2-password:experimenter:tenant2"
    await platform grep -q '^ready' platform.out
    hosts=$(grep -o '127[0-9.:]*' platform.out)
    http=$(echo "$hosts" | sed 's/^/tcp:/' | paste -sd,)
    SEEDBED_CALL=$(sed -n 's/^SEEDBED_CALL=//p' platform.out)
    export SEEDBED_CALL
}

press_ctrl_c() {
    node_ids=$(cat cluster/*.pid)
    kill -INT "-$(cat platform.pid)" # the whole group, as a terminal does
    wait "$(cat platform.pid)" || fail "exit code $? after SIGINT"
    rm platform.pid
    for id in $node_ids; do
        ! kill -0 "$id" 2>/dev/null || fail "a node is left"
    done
    [ "$(grep -l 'stopped' cluster/*.log | wc -l)" = 3 ] || fail "no orderly stop"
}

# script NAME FILE OPTION...
script() {
    own=$1 file=$2
    shift 2
    start "$own" "$seedbed" script "$scripts/$file" --nodes "$SEEDBED_CALL" \
        --http "$http" --duration 10min --timeout 60s "$@"
}

# run NAME COLLECTORS SPEEDUP: the last is that of the collectors.
run() {
    script generator generator.lua
    for n in $(seq "$2"); do
        script "collector$n" collector.lua --config "host=node$n" --config "speedup=$3"
    done
    script test "experiment-$1.lua" --config speedup=15
    if [ "$1" = recovery ]; then
        await test grep -q 'stop the generator' test.out
        signal=KILL stop generator.pid
        await test grep -q 'start the generator' test.out
        script generator generator.lua
    fi
    wait "$(cat test.pid)" || fail "$1: $(cat test.out generator.out collector*.out)"
    rm test.pid
    grep -qx 'finished = 1' test.out || fail "$1 has not finished"
    echo "$1: $(grep ' = ' test.out | paste -sd' ')"
    stop generator.pid collector*.pid
}

# rows: what is exported after a restart loads into SQLite.
check_export() {
    press_ctrl_c
    start_platform
    "$build/seedbed-call" --timeout 60000 --csv experiments.experiments >table.csv
    expect 0 sqlite3 :memory: '.import --csv table.csv t' \
        "select count(distinct id), count(distinct name), count(*) from t
         where json_extract(conditions, '\$[0].state') = 'pending'"
    says "^$1\\|$1\\|$1\$"
}

prometheus_says() {
    curl -s --noproxy '*' "http://$prometheus/api/v1/query" --data-urlencode "query=$1" |
        grep -q "\"value\":\\[[0-9.]*,\"$2\"\\]"
}

# rows: Prometheus finds them on each of the three nodes.
check_prometheus() {
    cat >prometheus.yml <<END
global: {scrape_interval: 1s}
scrape_configs:
  - job_name: platform
    basic_auth: {username: admin, password: admin-password}
    static_configs: [{targets: [$(echo "$hosts" | sed 's/.*/"&"/' | paste -sd,)]}]
END
    start prometheus prometheus --config.file=prometheus.yml \
        --storage.tsdb.path=series --web.listen-address=127.0.0.1:0
    await prometheus grep -q 'Listening on.*127' prometheus.out
    prometheus=$(grep 'Listening on' prometheus.out | grep -om 1 '127[0-9.:]*')
    await prometheus prometheus_says \
        "count(seedbed_table_rows{table=\"experiments.experiments\"} == $1)" 3
    stop prometheus.pid
}

expect 254 "$build/seedbed-platform"
expect 254 "$build/seedbed-platform" --port 65534 cluster
expect 254 "$build/seedbed-platform" cluster services
expect 254 "$build/seedbed-platform" --port 0 cluster servics=all
grep -q 'did not start: .*servics' stderr || fail "$(cat stderr)"

# The printed addresses work in a shell, whatever the folder is called.
for name in "it's \$a" "a,b"; do
    start platform "$build/seedbed-platform" --port 0 "$name"
    await platform grep -q '^ready' platform.out
    (eval "export $(grep ^SEEDBED_CALL= platform.out)" && cd "$name" &&
        "$build/seedbed-call" cluster.status >/dev/null) || fail "$(cat platform.out)"
    stop platform.pid
done
rm -r a,b/data?
expect 1 "$build/seedbed-platform" --port 0 a,b
grep -q 'has lost its data' stderr || fail "$(cat stderr)"

slow='lifecycle concurrency recovery reload consistency load'
names=${*:-updates tenants $(sample_or_all '' "$slow")}
for one in $names; do
    rm -rf cluster
    start_platform
    expect 1 "$build/seedbed-platform" --port 0 cluster
    complains "seedbed-platform: other nodes run in cluster"
    case $one in
    lifecycle) run "$one" 2 60 ;;
    concurrency) run "$one" 5 15 ;;
    consistency | load) run "$one" 1 1 ;;
    *) run "$one" 2 15 ;;
    esac
    case $one in
    tenants) check_export 2 ;;
    consistency)
        check_export 1000
        ! available prometheus || check_prometheus 1000
        ;;
    esac
    press_ctrl_c
done
