#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# nightly.sh [SCENARIO...]
# Runs sweeps for one night, with seeds that no earlier night had. It first runs
# the canary, which must fail. Then, for each scenario, it runs the fault plans of
# old failures, and new seeds for its share of the time. At the end it writes
# RESULTS/trend.html. --list prints the default scenarios.
#
# It prints nothing unless there is news, so cron sends mail only then. The exit
# code is not 0 as long as anything fails, for a CI server or systemd's OnFailure=.
# After SIGHUP, SIGINT, SIGQUIT or SIGTERM it stops soon, with an exit code of
# 2 or more. If it is killed, the next night tells its news. It refuses to start
# while another night works in RESULTS.
#
# From the environment:
#   SEEDBED   the program (default: seedbed, from $PATH)
#   FOR       how long all sweeps together last (default: 8h); the old plans take
#             further time, see REPEAT
#   RESULTS   the folder for the results (default: ./nightly)
#   KEEP      how many nights with results to keep (default: 14); a million seeds
#             take about half a gigabyte. Older nights with your own files move to
#             RESULTS/old; so do those with failures, unless KEEP is set
#   SEED      the first seed: a number or a commit hash (default: the date)
#   OPTIONS   further options of `seedbed sweep`, such as "--jobs 4";
#             --set, --bug and --jobs also apply to the old plans
#   REPEAT    the seeds for each old plan (default: 20 to 1000, by their cost)
#   SHRINK    how long to shrink the first failure of a new kind (default: 60s),
#             for at most five kinds in a night; "off": not at all
#   BUILD_COMMAND  builds your project at the top of a fresh clone, such as "make";
#             if it is set, the mail names the first bad commit of these kinds
#   PROJECT   its git checkout (default: that of the first SCENARIO, or else of
#             the current folder)
#   BISECT    how long to look for each commit (default: 10min)
#   VERBOSE   if not empty, also print the summary of each sweep
set -eu

seedbed=${SEEDBED:-seedbed}
results=${RESULTS:-nightly}
usual='raft-chaos raft-swarm raft-scrub raft-burst raft-narrow raft-gray raft-bad-input
    swim-swarm members-swarm members-gray
    tasks-swarm tasks-gray
    broker-chaos broker-cluster broker-full broker-reload broker-rot broker-gray
    platform/gray platform/swarm'
# Each of these sets up one situation, so it gets a tenth of the usual time.
directed='raft-overload raft-rot raft-power raft-founders raft-beaten
    raft-slow-leader raft-slow-links raft-slow-disks raft-inherited-backlog
    raft-slow-queue raft-paced raft-paced-return
    raft-saturated raft-busy-cpu raft-long-links tasks-overload
    raft-stream-order raft-stream-answer raft-stream-power raft-stream-refused
    raft-cost-loss raft-cost-window tasks-flapping broker-bad-input
    broker-monitored'
# shellcheck disable=SC2086  # they are words
case $# in
0) set -- $usual $directed ;;
*) [ "$1" = --list ] || directed= ;;
esac

refuse() {
    echo "nightly: $*" >&2
    exit 254
}

# Prints a number from 1 on without leading zeros, which would make it octal.
# Fails for any other argument.
number() {
    printf '%s\n' "$1" | sed 's/^0*//' | grep -x '[0-9]\{1,9\}'
}

# Prints a time such as "8h" in seconds, so that the scenarios can share it.
seconds() {
    count=$(number "${1%%[!0-9]*}") || return 1
    case ${1#"${1%%[!0-9]*}"} in
    h) echo $((count * 3600)) ;;
    min) echo $((count * 60)) ;;
    s) echo "$count" ;;
    *) return 1 ;;
    esac
}

# Prints the name for the results of the scenario $1. The folder `canary` is
# that of Seedbed's canary.
name_of() {
    basename "$1" .yaml | sed 's/^canary$/own-canary/'
}

names=/
for scenario in "$@"; do
    case $scenario in
    -h | --help)
        sed -n '4,/^set /s/^# \{0,1\}//p' "$0"
        exit 0
        ;;
    --list)
        # shellcheck disable=SC2086  # they are words
        printf '%s\n' $usual $directed
        exit 0
        ;;
    -*) refuse "found '$scenario', expected a scenario; see --help" ;;
    esac
    name=$(name_of "$scenario")
    case $names in
    *"/$name/"*) refuse "$scenario: the name '$name' is taken; rename the file" ;;
    esac
    names=$names$name/
done
keep=$(number "${KEEP:-14}") ||
    refuse "KEEP: found '$KEEP', expected a number of 1 or more"
repeat=
[ -z "${REPEAT:-}" ] || repeat=$(number "$REPEAT") ||
    refuse "REPEAT: found '$REPEAT', expected a number of 1 or more"
all=$(seconds "${FOR:-8h}") ||
    refuse "FOR: found '$FOR', expected a time such as 8h, 90min or 600s"
shrink=off
[ "${SHRINK:-}" = off ] || shrink=$(seconds "${SHRINK:-60s}") ||
    refuse "SHRINK: found '$SHRINK', expected a time such as 60s, or off"
bisect=$(seconds "${BISECT:-10min}") ||
    refuse "BISECT: found '$BISECT', expected a time such as 10min"
project=${PROJECT:-$([ -e "$1" ] && dirname "$1" || echo .)}
commit=$(git -C "$project" rev-parse --verify --quiet HEAD 2>/dev/null) ||
    [ -z "${PROJECT:-}" ] || refuse "PROJECT: found '$PROJECT', expected a git checkout"
tenth=$((all * 1000 / (10 * $# - 9 * $(echo "$directed" | wc -w)) + 1))

# Prints the options that limit the sweep of the scenario $1.
share_of() {
    # shellcheck disable=SC2086  # they are words
    if printf '%s\n' $directed | grep -qxF -e "$1"; then
        echo "--for ${tenth}ms --repeat 5000"
    else
        echo "--for $((tenth < 100 ? 1000 : tenth * 10))ms"
    fi
}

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

# logged FILE COMMAND...: runs the command, with its summary into FILE. It runs in
# the background, because a shell handles no signal during other commands.
logged() {
    log=$1 status=0
    shift
    "$@" >"$log" &
    child=$!
    [ -z "$stopped" ] || stop
    wait $child || status=$?
    if [ -n "$stopped" ]; then
        while kill -0 $child 2>/dev/null; do
            wait $child 2>/dev/null || true
        done
        status=0
    fi
    child=
    [ -z "${VERBOSE:-}" ] || cat "$log"
    [ $status -le $worst ] || worst=$status
}

# A sweep ends in order after the signal.
stop() {
    stopped=1
    [ -z "$child" ] || kill $child 2>/dev/null || true
}

# Prints the database of the last night with $scenario; a later night may have
# been cut short. One seed tells whether it can be read, as after a full disk.
last_sweep() {
    find "$results/" -mindepth 3 -maxdepth 3 -path "*Z/$name/results.sqlite" |
        sort -r | while IFS= read -r earlier; do
        # shellcheck disable=SC2046  # they are words
        reason=$("$seedbed" sweep "$scenario" --repeat 1 --quiet \
            --since "$earlier" --out "$results/$night/.probe" \
            $(retest_options) 2>&1 </dev/null) || true
        rm -rf "$results/$night/.probe"
        case $reason in
        *'--since: '*) echo "nightly: skipped a night: ${reason#*--since: }" >&2 ;;
        *) echo "$earlier" && break ;;
        esac
    done
}

# Returns 0 if the first argument, from a pattern, exists.
exists() {
    [ -e "$1" ]
}

# Returns 0 if the folder $1 has a plan, even a damaged one.
has_plans() {
    for plan in "$1"/*; do
        [ ! -d "$plan" ] || [ "$plan" != "${plan%.partial}" ] || return 0
    done
    return 1
}

# copy_folder FROM TO: TO is complete or missing, even after a kill.
copy_folder() {
    mkdir -p "${2%/*}" && rm -rf "$2.partial" && cp -pR "$1" "$2.partial" &&
        rm -rf "$2" && mv "$2.partial" "$2"
}

# is_outdated KIND FILE: returns 0 if the retest whose summary is FILE came to its
# end, and no old plan of KIND failed as before.
is_outdated() {
    [ -s "$2" ] && ! grep -aq "^  [^ ].*/$1\.[^/]*Z .*fails as before$" "$2"
}

# Prints the folder of the last night before $1 that has swept the scenario $2.
night_before() {
    find "$results/" -mindepth 3 -maxdepth 3 -path "*Z/$2/summary.json" | sort |
        sed -n "\\,/$1/[^/]*/summary.json\$,q; s,/[^/]*/summary.json\$,,p" | tail -n 1
}

# is_new KIND NIGHT NAME: returns 0 if KIND has no plan yet, or if neither its plans
# nor new seeds showed it in the night before.
is_new() {
    earlier=$(night_before "$2" "$3")
    ! exists "$results/plans/$3/$1".*Z ||
        { is_outdated "$1" "$earlier/$3.retest.txt" && [ ! -d "$earlier/$3/failures/$1" ]; }
}

# keep_plans NIGHT NAME: copies the run folders of a sweep into plans/NAME, where
# they outlive their night. A kind gets another plan only if its old ones miss it.
keep_plans() {
    kept=$results/plans/$2
    for failure in "$results/$1/$2"/failures/*; do
        kind=${failure##*/}
        # The one run in a folder of determinism may have passed.
        case $kind in
        determinism-*) [ -e "$failure/run.json" ] || continue ;;
        *) grep -qs '"verdict" : "violated"' "$failure/run.json" || continue ;;
        esac
        ! is_new "$kind" "$1" "$2" || [ "$kind" != "${kind#determinism-}" ] ||
            printf '%s\n' "$1/$2/failures/$kind" >>"$results/.new"
        if ! exists "$kept/$kind".*Z ||
            is_outdated "$kind" "$results/$1/$2.retest.txt"; then
            reason=$(copy_folder "$failure" "$kept/$kind.$1" 2>&1) || {
                rm -rf "${kept:?}/$kind.$1.partial"
                echo "nightly: cannot keep the plan $failure: ${reason##*: }" >&2
                worst=255
            }
        fi
    done
}

# shrink_kind FOLDER: shrinks a failure, and adds its plan to the mail.
shrink_kind() {
    # shellcheck disable=SC2046  # they are words
    logged "$1/shrunk.txt" "$seedbed" shrink "$1" --for "${shrink}s" \
        $(retest_options | grep -E '^(--jobs|-j)') 2>"$1/shrunk.log"
    [ -s "$1/shrunk.txt" ] || echo "not shrunk: $(tail -n 1 "$1/shrunk.log")"
    sed '1s/^/\nshrunk: /; 2{/criterion/!d;}; /^ *before  *after$/,/^$/d; /^$/d' "$1/shrunk.txt"
    [ ! -s "$1/shrunk.txt" ] ||
        echo "  Nodes and settings may be simpler than yours: see scenario.yaml in that folder."
}

# bisect_kind NIGHT/NAME/failures/KIND SCENARIO...: adds its commit to the mail.
bisect_kind() {
    new=$results/$1 own_night=${1%%/*} name=${1#*/}
    name=${name%%/*}
    shift
    while [ $# -gt 0 ] && [ "$(name_of "$1")" != "$name" ]; do
        shift
    done
    [ $# -gt 0 ] && bad=$(cat "$results/$own_night/commit" 2>/dev/null) || return 0
    [ -s "$new/shrunk.txt" ] || printf '\n%s:\n' "$new"
    if ! good=$(cat "$(night_before "$own_night" "$name")/commit" 2>/dev/null); then
        echo "  no commit is named: no earlier night has recorded one for $name"
        return 0
    fi
    logged "$new/commit.txt" env SEEDBED="$seedbed" PROJECT="$project" BISECT="$bisect" \
        CLONE="$clone" OPTIONS="$(retest_options)" \
        sh "$(dirname "$(realpath "$0")")/first_bad_commit.sh" "$new" "$1" "$good" "$bad"
    sed 's/^/  /' "$new/commit.txt"
}

# explain_new SCENARIO...: looks closer at the kinds that keep_plans has noted as
# new. This does not change the exit code.
explain_new() {
    before=$worst left=5 clone=$results/.clone VERBOSE=
    rm -rf "$clone"
    while IFS= read -r kind && [ -z "$stopped" ] && [ $((left -= 1)) -ge 0 ]; do
        [ -d "$results/$kind" ] || continue
        [ "$shrink" = off ] || shrink_kind "$results/$kind"
        [ -z "${BUILD_COMMAND:-}" ] || [ -n "$stopped" ] || bisect_kind "$kind" "$@"
    done <"$results/.new"
    rm -rf "$clone"
    [ -z "$stopped" ] || echo "stopped by a signal; the next night looks at these kinds again" || true
    worst=$((${stopped:-0} && before < 2 ? 2 : before))
}

# Returns 0 if a sweep of the night $1, other than the canary, came to its end.
has_results() {
    for summary in "$1"/*/summary.json; do
        [ "$summary" = "$1/canary/summary.json" ] || [ ! -s "$summary" ] ||
            return 0
    done
    return 1
}

# Prints a line for each file of the night $1, with a sum of its content.
files_of() {
    (cd "$1" && find . -type f ! -name .files ! -name unreported -exec cksum {} + &&
        find . ! -type f ! -type d)
}

# Removes the night $1. Moves it aside instead if it has files that are not in its
# record, or failures that the user has not given up by setting KEEP.
drop_night() {
    if [ -e "$1/.files" ] && ! files_of "$1" | grep -aqvxFf "$1/.files" &&
        { [ -n "${KEEP:-}" ] ||
            ! find "$1" -mindepth 3 -maxdepth 3 -path "*/failures/*" -printf '%P\n' | grep -qv '^canary/'; }; then
        rm -rf "$1"
    elif mkdir -p "$results/old" && mv -T --backup=numbered "$1" "$results/old/${1##*/}"; then
        echo "nightly: the earlier night is kept as $results/old/${1##*/}" || true
    fi
}

# Keeps the last $1 nights with results, and at most $1 others between them.
# Nights sort by their names.
keep_nights() {
    good=0 bad=0
    find "$results/" -mindepth 1 -maxdepth 1 -type d -name '????-??-??T*Z' |
        sort -r | while IFS= read -r old; do
        if [ $good -ge "$1" ]; then
            drop_night "$old"
        elif has_results "$old"; then
            good=$((good + 1))
        else
            bad=$((bad + 1))
            [ $bad -le "$1" ] || drop_night "$old"
        fi
    done
}

reason=$(mkdir -p "$results" 2>&1 && touch "$results/.lock" 2>&1) ||
    refuse "RESULTS: $reason"
# The sweeps inherit the lock, because they go on if this script is killed. On a
# file system without locks, flock has another exit code than 1.
exec 9>>"$results/.lock"
flock -n 9 || [ $? != 1 ] ||
    refuse "RESULTS: another night still works in $results; wait for its end"
unexplained=$(cat "$results/.new" 2>/dev/null) || true
# A night that was killed has not kept its plans.
killed=0 worst=0
for mark in "$results"/*Z/unreported; do
    [ -e "$mark" ] || continue
    killed=$((killed + 1))
    night=$(basename "${mark%/*}")
    for out in "$results/$night"/*/; do
        name=$(basename "$out")
        [ "$name" = canary ] || keep_plans "$night" "$name"
    done
done
# The night before may have begun in this second.
until night=$(date -u +%Y-%m-%dT%H%M%SZ) &&
    reason=$(mkdir "$results/$night" 2>&1); do
    [ -d "$results/$night" ] || refuse "RESULTS: $reason"
    sleep 1
done
: >"$results/$night/unreported"
[ -z "$commit" ] || echo "$commit" >"$results/$night/commit"
touch "$results/history.tsv"
# This leaves room for a million seeds before those of the next second.
seed=${SEED:-$(echo "${night#??}" | tr -dc 0-9)000000}
stopped='' child=''
trap stop HUP INT QUIT TERM
# Each sweep checks the canary before it begins. This extra run leaves a result, so
# that the page shows the canary even if no sweep begins. It runs in another folder,
# because tests/scenarios here may have the user's canary.yaml.
(
    case $seedbed in
    [!/]*/*) seedbed=$PWD/$seedbed ;;
    esac
    case ${SEEDBED_SCENARIOS:-} in
    [!/]*) SEEDBED_SCENARIOS=$PWD/$SEEDBED_SCENARIOS ;;
    esac
    cd "$results/$night" &&
        "$seedbed" sweep canary --seed "$seed" --repeat 1 --quiet --out canary
) || true
for scenario in "$@"; do
    name=$(name_of "$scenario")
    out=$results/$night/$name
    plans=$results/plans/$name
    # Old plans name the program of an old checkout. With several programs, each
    # plan keeps its own.
    case ${OPTIONS:-} in
    *--vary?nodes.program=*) today= ;;
    *) today=$scenario ;;
    esac
    if [ -z "$stopped" ] && has_plans "$plans"; then
        # If this folder stays empty, the trend has a warning.
        mkdir -p "$out.retest"
        # shellcheck disable=SC2046  # they are words
        logged "$out.retest.txt" "$seedbed" retest "$plans" --out "$out.retest" \
            --junit "$out.retest.xml" \
            ${today:+--program-of "$today"} ${repeat:+--repeat "$repeat"} \
            $(retest_options)
    fi
    [ -n "$stopped" ] || since=$(last_sweep) || since=
    [ -z "$stopped" ] || break
    # shellcheck disable=SC2046,SC2086  # they are words
    logged "$out.txt" "$seedbed" sweep "$scenario" --canary --seed "$seed" $(share_of "$scenario") \
        --out "$out" --junit "$out.xml" ${since:+--since "$since"} ${OPTIONS:-}
    # An option such as --dry-run ends a sweep well, but without results.
    [ -e "$out/results.sqlite" ] || worst=$((worst > 2 ? worst : 2))
    keep_plans "$night" "$name"
done
if [ -n "$stopped" ]; then
    echo "nightly: stopped by a signal; the night $night is incomplete" >&2 ||
        true # after SIGHUP, the terminal may be gone
    worst=$((worst > 2 ? worst : 2))
fi

# `cp -L` turns the link into a copy of a night.
[ -L "$results/last" ] || [ ! -d "$results/last/canary" ] || drop_night "$results/last"
ln -sfnT "$night" "$results/last" || true
# The trend compares with the last night that was reported, so that one must stay.
keep_nights $(((keep > 2 ? keep : 2) + killed))
status=0
news=$("$seedbed" trend "$results" --news) || status=$?
[ -z "$news" ] || printf '%s\n' "$news" || status=255
[ $status != 0 ] || rm -f "$results"/*Z/unreported
[ $status -le $worst ] || worst=$status
[ -z "$news$unexplained" ] || [ ! -s "$results/.new" ] || explain_new "$@"
[ -n "$stopped" ] || rm -f "$results/.new"
files_of "$results/$night" >"$results/$night/.files" || true
# The news may have commands that name a killed night.
keep_nights $((keep + killed))
exit $worst
