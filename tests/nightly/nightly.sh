#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# nightly.sh [SCENARIO...]
# Runs sweeps for one night, with seeds that no earlier night had. It first runs
# the canary, which must fail. Then, for each scenario, it runs the fault plans of
# old failures, and new seeds for its share of the time. At the end it writes
# RESULTS/trend.html.
#
# It prints nothing unless there is news, so cron sends mail only then. The exit
# code is not 0 as long as anything fails, for a CI server or systemd's OnFailure=.
#
# From the environment:
#   SEEDBED   the program (default: seedbed, from $PATH)
#   FOR       how long the whole night lasts (default: 8h)
#   RESULTS   the folder for the results (default: ./nightly)
#   KEEP      how many nights to keep (default: 14); a million seeds take about
#             half a gigabyte
#   SEED      the first seed: a number or a commit hash (default: the date)
#   OPTIONS   further options of `seedbed sweep`, such as "--jobs 4";
#             --set, --bug and --jobs also apply to the old plans
#   VERBOSE   if not empty, also print the summary of each sweep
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

# Prints those words of OPTIONS that `seedbed retest` takes as well.
retest_options() {
    # shellcheck disable=SC2086  # OPTIONS are words
    set -- ${OPTIONS:-}
    while [ $# -gt 0 ]; do
        case $1 in
        --set | --bug | --jobs | -j) printf '%s %s\n' "$1" "${2:-}" ;;
        --set=* | --bug=* | --jobs=* | -j[0-9]*) printf '%s\n' "$1" ;;
        esac
        shift
    done
}

# logged FILE ARGUMENT...: runs seedbed, with its summary into FILE.
logged() {
    log=$1 status=0
    shift
    "$seedbed" "$@" >"$log" || status=$?
    [ -z "${VERBOSE:-}" ] || cat "$log"
    [ $status -le $worst ] || worst=$status
}

# Returns 0 if the first argument, from a pattern, exists.
exists() {
    [ -e "$1" ]
}

# keep_plans SWEEP EARLIER PLANS: copies the run folders of SWEEP into PLANS, where
# they outlive their night. A kind that the sweep EARLIER had too is kept once.
keep_plans() {
    for failure in "$1"/failures/*; do
        kind=${failure##*/}
        grep -qs '"verdict" : "violated"' "$failure/run.json" || continue
        if [ ! -d "$2/failures/$kind" ] || ! exists "$3/$kind".*Z; then
            mkdir -p "$3"
            cp -pR "$failure" "$3/$kind.$night.partial"
            rm -rf "${3:?}/$kind.$night"
            mv "$3/$kind.$night.partial" "$3/$kind.$night"
        fi
    done
}

# Removes all but the last $1 nights, which sort by their names.
keep_nights() {
    find "$results/" -mindepth 1 -maxdepth 1 -type d -name '????-??-??T*Z' |
        sort -r | tail -n +$(($1 + 1)) | while IFS= read -r old; do
        rm -rf "$old"
    done
}

mkdir -p "$results/$night"
worst=0
stopped=
trap 'stopped=1' INT TERM # the sweep handles the signal itself and ends in order
# This one is for the page. Each sweep checks the canary before it begins.
"$seedbed" sweep canary --seed "$seed" --repeat 1 --quiet \
    --out "$results/$night/canary" || true
for scenario in "$@"; do
    name=$(basename "$scenario" .yaml)
    out=$results/$night/$name
    plans=$results/plans/$name
    # The last night with this scenario; a later one may have been cut short.
    since=$(find "$results/" -mindepth 3 -maxdepth 3 \
        -path "*Z/$name/results.sqlite" | sort | tail -n 1)
    if [ -z "$stopped" ] && exists "$plans"/*/run.json; then
        # shellcheck disable=SC2046  # they are words
        logged "$out.retest.txt" retest "$plans" --out "$out.retest" \
            $(retest_options)
    fi
    [ -z "$stopped" ] || break
    # shellcheck disable=SC2086  # OPTIONS are words
    logged "$out.txt" sweep "$scenario" --canary --seed "$seed" --for "${share}s" \
        --out "$out" --junit "$out.xml" ${since:+--since "$since"} ${OPTIONS:-}
    keep_plans "$out" "${since%/*}" "$plans"
done

ln -sfn "$night" "$results/last"
# The news need the night before.
keep_nights $((keep > 2 ? keep : 2))
"$seedbed" trend "$results" --news || worst=$((worst > 254 ? worst : 254))
keep_nights "$keep"
exit $worst
