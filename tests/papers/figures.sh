# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=sh
# Shared by swim.sh and lifeguard.sh: runs sweeps, and judges and prints figures.

papers=$(dirname "$0")
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
judged=0
bad=0

# Exits unless each argument is a number of runs that gives a standard error.
need_runs() {
    for number; do
        [ "$number" -ge 2 ] 2>/dev/null || {
            echo "$0: found \"$number\", expected 2 runs or more" >&2
            exit 2
        }
    done
}

# Runs the verb $1 of seedbed on scenario $2. Exits if a run does not pass.
simulate() {
    verb=$1
    scenario=$2
    shift 2
    [ "$verb" != sweep ] || set -- "$@" ${JOBS:+--jobs "$JOBS"}
    set -- ./seedbed "$verb" "$papers/$scenario.yaml" "$@"
    [ "${V:-0}" = 0 ] || { printf "'%s' " "$@" && echo; } >&2
    rm -rf "$folder/last"
    "$@" --out "$folder/last" >"$folder/said" || {
        cat "$folder/said" >&2
        exit 1
    }
}

# Prints the mean of $1, an expression in SQL, over the last sweep, and its
# standard error. Prints nothing if a run lacks the value.
mean() {
    tests/sim/sweep/ask_sqlite "$folder/last/results.sqlite" \
        "SELECT avg(x) || ' ' ||
            sqrt(max(avg(x * x) - avg(x) * avg(x), 0) / (count(*) - 1))
         FROM (SELECT $1 AS x FROM runs) GROUP BY '' HAVING count(x) = count(*)"
}

heading() {
    printf '\n%-48s %9s %7s %12s\n' "$1" measured error published
}

# figure NAME "MEASURED ERROR" RULE REFERENCE prints one line. RULE is =, <= or
# >=, or "shown" for a figure that is not judged. The tolerance is four standard
# errors, and half of the last digit of REFERENCE.
figure() {
    [ "$3" = shown ] || judged=$((judged + 1))
    echo "$2" | awk -v name="$1" -v rule="$3" -v reference="$4" '{
        digits = split(reference, parts, ".") > 1 ? length(parts[2]) : 0
        tolerance = 4 * $2 + 0.5 / 10 ^ digits
        high = $1 > reference + tolerance && rule != ">="
        low = $1 < reference - tolerance && rule != "<="
        fails = NF != 2 || /nan|inf/ ? "  no value" : \
            rule != "shown" && (high || low) ? "  too far" : ""
        format = "." (digits > 0 ? digits : 1) "f"
        printf "  %-46s %9" format " %7" format " %12s%s\n", name, $1, $2,
            rule == "shown" ? "(" reference ")" : rule " " reference, fails
        exit fails != ""
    }' || bad=$((bad + 1))
}

verdict() {
    echo
    echo "$judged figures judged, $bad failed; tests/papers/results.md has the differences"
    [ "$bad" = 0 ]
}
