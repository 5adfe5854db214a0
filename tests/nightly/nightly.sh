#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# nightly.sh [SCENARIO...]
# Runs sweeps for one night, with seeds that no earlier night had. It first runs
# the canary, which must fail, and then each scenario for its share of the time,
# and compares the results with the last night's. A CI server, systemd's OnFailure=
# or cron's mail can report the exit code and the failures.
#
# From the environment:
#   SEEDBED   the program (default: seedbed, from $PATH)
#   FOR       how long the whole night lasts (default: 8h)
#   RESULTS   the folder for the results (default: ./nightly)
#   KEEP      how many nights to keep (default: 14); a million seeds take about
#             half a gigabyte
#   SEED      the first seed: a number or a commit hash (default: the date)
#   OPTIONS   further options of `seedbed sweep`, such as "--jobs 4"
set -eu

seedbed=${SEEDBED:-seedbed}
results=${RESULTS:-nightly}
keep=${KEEP:-14}
night=$(date -u +%Y-%m-%dT%H%M%SZ)
# Twelve digits leave room for a million seeds before the next minute's.
seed=${SEED:-$(date -u +%Y%m%d%H%M)000000}
[ $# -gt 0 ] || set -- raft-chaos raft-swarm swim-swarm members-swarm tasks-swarm \
    broker-chaos broker-cluster broker-full broker-reload broker-rot

# Prints a time such as "8h" in seconds, so that the scenarios can share it.
seconds() {
    number=${1%%[!0-9]*}
    case $1 in
    [0-9]*)
        case ${1#"$number"} in
        h) echo $((number * 3600)) && return ;;
        min) echo $((number * 60)) && return ;;
        s) echo "$number" && return ;;
        esac
        ;;
    esac
    echo "nightly: FOR: found '$1', expected a time such as 8h, 90min or 600s" >&2
    exit 254
}
case $keep in
'' | *[!0-9]*)
    echo "nightly: KEEP: found '$keep', expected a number" >&2
    exit 254
    ;;
esac
all=$(seconds "${FOR:-8h}")
share=$((all / $#))
[ "$share" -gt 0 ] || share=1

mkdir -p "$results/$night"
worst=0
stopped=
trap 'stopped=1' INT TERM # the sweep handles the signal itself and ends in order
for scenario in "$@"; do
    [ -z "$stopped" ] || break
    name=$(basename "$scenario" .yaml)
    # The last night with this scenario; a later one may have been cut short.
    since=$(find "$results" -mindepth 3 -maxdepth 3 \
        -path "$results/*Z/$name/results.sqlite" | sort | tail -n 1)
    status=0
    # shellcheck disable=SC2086  # OPTIONS are words
    if [ -n "$since" ]; then
        "$seedbed" sweep "$scenario" --canary --seed "$seed" --for "${share}s" \
            --out "$results/$night/$name" \
            --junit "$results/$night/$name.xml" --since "$since" \
            ${OPTIONS:-} || status=$?
    else
        "$seedbed" sweep "$scenario" --canary --seed "$seed" --for "${share}s" \
            --out "$results/$night/$name" \
            --junit "$results/$night/$name.xml" ${OPTIONS:-} || status=$?
    fi
    [ $status -le $worst ] || worst=$status
done

ln -sfn "$night" "$results/last"
# Nights sort by their names.
find "$results" -mindepth 1 -maxdepth 1 -type d -name '????-??-??T*Z' | sort -r |
    tail -n +$((keep + 1)) | while IFS= read -r old; do
    rm -rf "$old"
done
exit $worst
