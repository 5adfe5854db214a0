#!/bin/bash
# SPDX-License-Identifier: Apache-2.0
#
# stages.sh [change | night | week | STAGE | SCENARIO]...
# Sweeps the scenarios of the platform by the stages of stages.txt. Run it in a
# build folder. `night` includes the stages of `change`, and `week` has all.
# --list prints the table with one line for each scenario.
#
# The exit code is 1 if a required stage fails; later stages are then left out.
# It is 2 if only optional stages fail, and 254 for a wrong word.
#
# From the environment:
#   OUT       gets report.txt, and a sweep and JUnit's XML for each scenario
#             (default: out/platform); `seedbed trend` reads it as one night
#   SEED      the first seed (default: 1)
#   REPEAT    the seeds of each scenario (default: as in the table)
#   OPTIONS   further options of `seedbed sweep`
#   VERBOSE   if not empty, also print the summary of each sweep
#   TABLE     another table
set -u

here=$(cd "$(dirname "$0")" && pwd)
scenarios=${here%/*}/scenarios/platform
out=${OUT:-out/platform}
[ $# -gt 0 ] || set -- change

refuse() {
    echo "stages: $*" >&2
    exit 254
}

# Prints "STAGE CADENCE LIMIT KIND JOBS SEEDS SCENARIO" for each scenario.
rows() {
    local line stage file

    cd "$scenarios" && while IFS= read -r line; do
        case $line in
        '#'* | '') ;;
        ' '*) for file in $(sed 's/[^ ]\+/&.yaml/g' <<<"$line"); do
            echo "$stage ${file%.yaml}"
        done ;;
        *) stage=$line ;;
        esac
    done
}

# Prints the rows that one of the arguments selects.
chosen() {
    awk -v words=" $* " '
        function has(word) { return index(words, " " word " ") }
        has($1) || has($2) || has($7) || has("platform/" $7) || has("week") ||
            (has("night") && $2 == "change")' <<<"$all"
}

# Prints every criterion that the run folder $1 has missed, and by how much.
missed() {
    awk -F' : ' '
        { key = $1; value = $2; gsub(/[ "]/, "", key); gsub(/^"|"?,?$/, "", value) }
        key == "criterion" { delete row }
        { row[key] = value }
        key == "holds" && value == "false" && "measured" in row {
            by = row["measured"] - row["bound"]
            scale = row["unit"] == "ns" ? 1e6 : 1
            printf "    missed %s: measured %.10g, bound %.10g, off by %+.10g (%s)\n",
                row["criterion"], row["measured"] / scale, row["bound"] / scale,
                by / scale, row["unit"] == "ns" ? "ms" : row["unit"]
        }' "$1/run.json"
}

# sweep NAME SECONDS OPTION...: prints the result, and sets $reason if it failed.
sweep() {
    local name=$1 left=$2 status=124 folder

    shift 2
    if [ "$left" -gt 0 ]; then
        # shellcheck disable=SC2086  # OPTIONS are words
        timeout --foreground -k 60 "$left" ./seedbed sweep "$scenarios/$name.yaml" \
            --seed "${SEED:-1}" --out "$out/$name" --junit "$out/$name.xml" "$@" \
            --known "$here/known.yaml" ${OPTIONS:-} >"$out/$name.txt" 2>&1 </dev/null
        status=$?
    fi
    case $status in
    0) ;;
    124 | 137) reason="${reason:+$reason; }$name exceeded the time limit of $limit s" ;;
    *) reason="${reason:+$reason; }$name did not pass" ;;
    esac
    if [ $status = 0 ] && [ -z "${VERBOSE:-}" ]; then
        sed -n '/^PASS/p; /^  known /,+1p' "$out/$name.txt" | sed 's/^/  /'
    else
        sed 's/^./  &/' "$out/$name.txt"
    fi
    for folder in "$out/$name"/failures/*; do
        [ ! -e "$folder/run.json" ] || missed "$folder"
    done
}

pipeline() {
    local stage limit kind jobs seeds name reason begun stopped='' worst=0

    for stage in $(cut -d' ' -f1 <<<"$work" | uniq); do
        if [ -n "$stopped" ]; then
            echo "stage $stage: not run, because $stopped failed"
            continue
        fi
        reason='' begun=$SECONDS
        echo "stage $stage"
        while read -r _ _ limit kind jobs seeds name; do
            [ "$jobs" != all ] || jobs=
            sweep "$name" $((begun + limit - SECONDS)) \
                --repeat "${REPEAT:-$seeds}" ${jobs:+--jobs "$jobs"}
            if [ -n "$reason" ] && [ "$kind" = required ]; then
                stopped=$stage
            fi
        done < <(grep "^$stage " <<<"$work")
        echo "stage $stage: ${reason:+FAILED: }${reason:-passed} ($((SECONDS - begun)) s)"
        [ -z "$reason" ] || worst=2
    done
    echo "report: $out/report.txt"
    [ -z "$stopped" ] || worst=1
    return $worst
}

all=$(rows <"${TABLE:-$here/stages.txt}") || refuse "cannot read the table"
if [ "$1" = --list ]; then
    echo "$all"
    exit 0
fi
for word; do
    [ -n "$(chosen "$word")" ] ||
        refuse "found '$word', expected a cadence, a stage or a scenario of stages.txt"
done
work=$(chosen "$@")
mkdir -p "$out" || exit 255
# Each scenario counts as an error until its sweep writes new results.
while read -r _ _ _ _ _ _ name; do
    rm -rf "${out:?}/$name"
    echo "not begun" >"$out/$name.txt"
    echo "<?xml version='1.0'?><testsuites><testsuite name='$name' tests='1' errors='1'>
<testcase classname='$name' name='whole sweep'><error message='not begun'/></testcase>
</testsuite></testsuites>" >"$out/$name.xml"
done <<<"$work"
pipeline | tee "$out/report.txt"
exit "${PIPESTATUS[0]}"
