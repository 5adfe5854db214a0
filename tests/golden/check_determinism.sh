#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs `seedbed verify` on every scenario and compares its digests with
# tests/golden/digests.txt. With --update, writes that file instead. The
# variable SEEDS names the seeds (1 2 3); digests of others are not compared.
# If ONLY is set, only the scenarios whose names begin with it count.
set -eu

# One of the calls below: --one FOLDER SCENARIO SEED prints one line.
if [ "${1:-}" = --one ]; then
    name=${3##*/tests/scenarios/}
    name=${name%.yaml}
    said=$2/$(echo "$name" | tr / -)-$4
    code=0
    ./seedbed verify "$3" --seed "$4" >"$said" 2>&1 || code=$?
    if [ $code -eq 0 ]; then
        echo "$name $4 $(sed -n 's/^one digest //p' "$said")"
    else
        echo "$name $4 failed with exit code $code"
        cat "$said" >&2
    fi
    exit 0
fi

srcdir=$(cd "${srcdir:-.}" && pwd)
golden=$srcdir/tests/golden/digests.txt
seeds=${SEEDS:-1 2 3}
only=${ONLY:-}
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT

# Prints pairs of a scenario and a seed. Of the platform, a few quick scenarios
# have a digest for seed 1.
run() {
    case $1 in
    "$srcdir/tests/scenarios/$only"*) printf '%s\0%s\0' "$1" "$2" ;;
    esac
}
runs() {
    for scenario in "$srcdir"/tests/scenarios/*.yaml; do
        for seed in $seeds; do
            run "$scenario" "$seed"
        done
    done
    case " $seeds " in
    *" 1 "*) for name in swarm gateway locks registry-contract settlement; do
        run "$srcdir/tests/scenarios/platform/$name.yaml" 1
    done ;;
    esac
}

runs | xargs -0 -r -n 2 -P "$(nproc 2>/dev/null || echo 1)" \
    sh "$0" --one "$folder" | tee "$folder/unsorted"
LC_ALL=C sort "$folder/unsorted" >"$folder/fresh"
if grep -q ' failed with ' "$folder/fresh"; then
    grep ' failed with ' "$folder/fresh" | sed 's/^/check-determinism: /' >&2
    exit 1
fi
if [ "${1:-}" = --update ]; then
    [ -z "$only" ] || awk -v only="$only" '!/^#/ && index($1, only) != 1' \
        "$golden" >>"$folder/fresh"
    {
        echo "# scenario seed digest; \`make update-digests\` writes this."
        LC_ALL=C sort "$folder/fresh"
    } >"$golden"
elif ! awk -v seeds=" $seeds " -v only="$only" '
    !/^#/ && index(seeds, " " $2 " ") && substr($1, 1, length(only)) == only
    ' "$golden" | LC_ALL=C sort | diff - "$folder/fresh"; then
    echo "check-determinism: not the digests of tests/golden/digests.txt (<)" >&2
    exit 1
fi
