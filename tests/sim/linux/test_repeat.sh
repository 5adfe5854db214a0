#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
# A seed gives one digest for programs in each language and for the servers: under
# CPU load, in another folder, and as another user. Seeds vary the order of
# threads. Arguments name the cases; those without their tools are skipped.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"

runs=${RUNS:-$(sample_or_all 3 100)}
cd "$folder"
cp -r "$srcdir/tests/sim/linux/languages" "$scenarios/linux" .
cp "$seedbed" "$build/seedbed-linux" .
chmod -R a+rwX .
core=$(taskset -cp $$ | grep -o '[0-9]*$')

# COMMAND...: runs it on one core, which it must share with an endless loop.
under_load() {
    local status=0

    taskset -c "$core" nice -n 5 sh -c "while kill -0 $$; do :; done" >/dev/null 2>&1 &
    taskset -c "$core" "$@" || status=$?
    kill $!
    return $status
}

# FOLDER ARGUMENT...: prints the digest of a run that has a verdict.
digest() {
    "${as[@]}" "$folder/seedbed" run "${@:2}" --json --out "$1" >result.json ||
        [ $? = 1 ] || fail "no verdict: $(cat result.json)"
    sed -n 's/.*"digest" *: *"\([0-9a-f]*\)".*/\1/p' result.json | head -n 1
}

repeats() {
    local as=() first

    first=$(digest first "$@")
    [ -n "$first" ] || fail "no digest: $(cat result.json)"
    for run in $(seq 2 "$runs"); do
        as=()
        if [ "$run" != 2 ]; then
            as=(under_load)
        elif [ "$(id -u)" = 0 ]; then
            as=(env "HOME=$folder" setpriv --reuid 65534 --regid 65534 --clear-groups)
        else
            skip_part "only root can run as another user"
        fi
        mkdir -m 777 "other $run"
        [ "$(cd "other $run" && digest again "$@")" = "$first" ] ||
            fail "run $run of $* differs"
        rm -r "other $run"
    done
    echo "$case: $runs runs have the digest $first"
}

# COMMAND FILE
language() {
    local as=() seed
    set -- "$folder/languages/echo.yaml" --set "clients.0.command=$1" \
        --set "clients.0.share=[$folder/languages/$2]"

    repeats "$@"
    [ "$(grep -c '| thread [0-3]$' first/output.txt)" = 20 ] &&
        grep -q '| done ' first/output.txt ||
        fail "$case has printed: $(cat first/output.txt)"
    for seed in 2 3 4 5 6; do
        digest second "$@" --seed $seed >/dev/null
        cmp -s <(grep -o 'thread.*' first/output.txt) \
            <(grep -o 'thread.*' second/output.txt) || return 0
    done
    fail "the threads of $case have the same order with all seeds"
}

here=$folder/languages
# shellcheck disable=SC2046  # a list of words
[ $# -gt 0 ] || set -- $(sample_or_all 'python node redis-sentinel' \
    'python node java rust go etcd redis-sentinel nats-jetstream serf')
requires /usr/bin/python3
for case; do
    case $case in
    python) language "python3 $here/echo.py" echo.py ;;
    node) ! available /usr/bin/node || language "node $here/echo.js" echo.js ;;
    java)
        available /usr/bin/javac || continue
        /usr/bin/javac "$here/Echo.java"
        language "java -cp $here Echo" Echo.class
        ;;
    rust)
        available rustc || continue
        rustc -O -o "$here/rust" "$here/echo.rs"
        language "$here/rust" rust
        ;;
    go)
        available go || continue
        CGO_ENABLED=0 go build -o "$here/go" "$here/echo.go"
        language "GOMAXPROCS=4 $here/go" go
        ;;
    nats-jetstream) ! available /usr/sbin/nats-server || repeats "$folder/linux/$case.yaml" ;;
    *) ! available "$case" || repeats "$folder/linux/$case.yaml" ;;
    esac
done
