#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# first_bad_commit.sh FAILURE SCENARIO GOOD [BAD]
# Prints the first commit after GOOD, up to BAD (default: HEAD), with which the
# run folder FAILURE fails. If it is shrunk, the plan that fails with more
# seeds is used. Each commit is built in a clone, and runs the code that SCENARIO names
# there. The checkout stays as it is.
#
# The exit code is 0 if a commit is named, and 1 if none is.
#
# From the environment:
#   BUILD_COMMAND  builds the project at its top; for scripts alone, it is `true`
#   PROJECT        a folder of the checkout (default: the current one)
#   SEEDBED        the program (default: seedbed, from $PATH); if it is in the
#                  project, each commit has its own
#   BISECT         how long to search (default: 10min)
#   CLONE          a folder for the clone, which stays for further searches
#                  (default: a temporary one)
#   OPTIONS        further options of `seedbed retest`
set -eu

# Each commit gets so many seeds that about twelve would fail if it were bad. The
# result is confirmed if eight do, and none with its parent. Chance does that in
# one of 250 cases.
expected=12 confirming=8

if [ $# -lt 3 ] || [ $# -gt 4 ] || [ -z "${BUILD_COMMAND:-}" ]; then
    sed -n '4,/^set /s/^# \{0,1\}//p' "$0" >&2
    exit 254
fi
# A hook of git sets these, and they would lead to the checkout.
unset GIT_DIR GIT_WORK_TREE GIT_INDEX_FILE
top=$(git -C "${PROJECT:-.}" rev-parse --show-toplevel) || exit 254
good=$(git -C "$top" rev-parse --verify --quiet "$3^{commit}") || {
    echo "no commit is named: the checkout lacks the good commit $3; a shallow clone needs more history"
    exit 254
}
bad=$(git -C "$top" rev-parse --verify "${4:-HEAD}^{commit}") || exit 254
original=$(realpath -e "$1") || exit 254
budget=${BISECT:-10min}
case $budget in
[!1-9]* | *[!0-9]*[0-9]*) budget=x ;;
*[0-9]h) budget=$((${budget%h} * 3600)) ;;
*[0-9]min) budget=$((${budget%min} * 60)) ;;
*) budget=${budget%s} ;;
esac
case $budget in
*[!0-9]*)
    echo "BISECT: found '$BISECT', expected a time such as 10min" >&2
    exit 254
    ;;
esac
deadline=$(($(date +%s) + budget))
work=$(mktemp -d)
child=
trap 'rm -rf "$work"' EXIT
trap '[ -z "$child" ] || kill $child; exit 2' HUP INT QUIT TERM
clone=$(realpath -m "${CLONE:-$work/clone}")

# Prints the place of the path $1 in the clone, or else the path itself.
in_clone() {
    whole=$(realpath -m "$1")
    case $whole/ in
    "$top"/*) printf '%s\n' "$clone${whole#"$top"}" ;;
    *) printf '%s\n' "$whole" ;;
    esac
}

describe() {
    git -C "$top" log -1 --format='%h "%s" (%an, %as)' "$1"
}

give_up() {
    echo "no commit is named: $*"
    exit 1
}

# FOLDER COMMAND...: runs the command there until the deadline, with its output
# in the file `log`. It runs in the background, so that a signal ends it at once.
limited() {
    left=$((deadline - $(date +%s))) status=0
    if [ $left -gt 0 ]; then
        (cd "$1" && shift && exec timeout -k 5 $left "$@") >"$work/log" 2>&1 </dev/null &
        child=$!
        wait $child || status=$?
        child=
    fi
    [ "$(date +%s)" -lt $deadline ] ||
        give_up "the time was up (see BISECT); try git log $(printf %.12s..%.12s "$good" "$bad")"
    return $status
}

# Prints a member of the retest's JSON.
member() {
    sed -n "s/^ *\"$1\" *: *\"\{0,1\}\([^\",]*\).*/\1/p" "$work/log" | tail -n 1
}

# Files of the last build must go: a Makefile may lack a dependency.
build() {
    git -C "$clone" checkout --quiet --force --detach "$1" &&
        git -C "$clone" clean -qffdx &&
        git -C "$clone" submodule --quiet foreach --recursive git clean -qffdx &&
        limited "$clone" sh -c "$BUILD_COMMAND" && mkdir -p "$here"
}

# PLAN OPTION...: runs the plan with the last build. Sets `verdict` to good, bad
# or skip.
judge() {
    folder=$work/$1
    shift
    # shellcheck disable=SC2086  # OPTIONS are words
    limited "$here" "$seedbed" retest "$folder" --program-of "$scenario" --json \
        "$@" ${OPTIONS:-} || true
    verdict=skip
    case $(member outcome) in
    fails) verdict=bad ;;
    passes) verdict=good ;;
    # Another failure may hide this one.
    differs) [ $((2 * $(member violated))) -gt "$(member runs)" ] || verdict=good ;;
    esac
}

# PLAN: like judge, but also sets the number of `seeds` for each commit. A rare
# failure is counted again with more seeds, as long as that is quick.
measure() {
    for sample in 40 200 1000; do
        began=$(date +%s)
        judge "$1" --repeat $sample --count
        [ "$verdict" = bad ] || return 0
        failed=$(member as_before)
        [ "$failed" -lt $confirming ] || break
        [ $((($(date +%s) - began) * 150)) -le "$budget" ] || break
    done
    # The plan's own seed was chosen because it fails.
    seeds=$((expected * sample / (failed > 4 ? failed - 1 : 4)))
    seeds=$((seeds > 20 ? seeds : 20))
}

cannot_run() {
    [ "$(member outcome)" != differs ] && how='cannot run the plan' || how='fails in another way'
    give_up "a clone of $(describe "$1") $how:" \
        "$(member message | grep . || tail -n 1 "$work/log")"
}

# FOLDER PLAN: copies a run folder. A retest would also take those below it.
copy_plan() {
    cp -R "$1" "$work/$2"
    for below in "$work/$2"/*/; do
        [ -z "$(find "$below" -name run.json 2>/dev/null)" ] || rm -r "$below"
    done
}

# [OPTION]: prints the commits that may still be the first bad one, the oldest first.
candidates() {
    git -C "$clone" rev-list ${1:+"$1"} --reverse "$bad" --not --glob='refs/bisect/good-*'
}

seedbed=$(in_clone "$(command -v "${SEEDBED:-seedbed}")")
scenario=$2
[ ! -e "$2" ] || scenario=$(in_clone "$2")
here=$(in_clone .)

[ "$good" != "$bad" ] ||
    give_up "nothing was committed since the last good night, so the bug is older, or is not committed"
git -C "$top" merge-base --is-ancestor "$good" "$bad" ||
    give_up "$(describe "$good") of the last good night is no ancestor of tonight's commit"
[ ! -f "$2" ] || ! grep -v '^ *#' "$2" | grep -qF "$top/" ||
    give_up "$2 names a file of the project by an absolute path; make it relative"
[ -d "$clone/.git" ] || git clone --quiet --shared --no-checkout "$top" "$clone"

copy_plan "$original" original
plans=original
if [ -e "$original/shrunk/run.json" ]; then
    copy_plan "$original/shrunk" shrunk
    plans='shrunk original'
fi

# The plan that fails with most seeds comes first.
build "$bad" || give_up "a clone of $(describe "$bad") does not build"
for plan in $plans; do
    measure "$plan"
    [ "$verdict" != skip ] || cannot_run "$bad"
    case $(member program):$scenario:$seedbed in
    "$clone"/*) ;;
    "$top"/*) give_up "$2 names its program by an absolute path; make it relative" ;;
    *"$clone"/*) ;;
    *) give_up "neither $2 nor its program is in the project $top" ;;
    esac
    [ "$verdict" = good ] || echo "$((1000 * failed / sample)):$seeds:$plan" >>"$work/rates"
done
passes="the plan passes in a clone of $(describe "$bad"); is everything committed and built?"
[ -s "$work/rates" ] || give_up "$passes"

# Shrinking may have led to an older way to fail alike.
build "$good" || give_up "a clone of $(describe "$good") does not build"
ranked=$(sort -srn "$work/rates")
for rate in $ranked; do
    plan=${rate##*:} seeds=${rate#*:}
    seeds=${seeds%:*}
    judge "$plan" --repeat "$seeds"
    [ "$verdict" != skip ] || cannot_run "$good"
    [ "$verdict" != good ] || break
    [ "$plan" = shrunk ] || give_up "the bug is older than the last good night;" \
        "the plan also fails with the code of $(describe "$good")"
    echo "the shrunk plan also fails with the last good night's code, so it may show an older bug"
done
[ "$verdict" = good ] || give_up "$passes"

# [OPTION]: moves `bad` back to the first bad commit. Fails if one of its parents
# is bad, too: git takes all ancestors of a good commit for good.
bisect() {
    passed=$good
    git -C "$clone" bisect start --no-checkout "$@" "$bad" "$good" >/dev/null
    while [ "$(candidates "$@" | wc -l)" -gt 1 ]; do
        commit=$(git -C "$clone" rev-parse BISECT_HEAD)
        verdict=skip
        ! build "$commit" || judge "$plan" --repeat "$seeds"
        [ "$verdict" != bad ] || bad=$commit
        [ "$verdict" != good ] || passed="$passed $commit"
        if ! git -C "$clone" bisect "$verdict" "$commit" >/dev/null; then
            echo "the first bad commit is one of these; all but the last do not build, cannot run the plan, or fail in another way:"
            for commit in $(candidates "$@"); do
                echo "  $(describe "$commit")"
            done
            exit 0
        fi
    done
    parent=$(git -C "$clone" rev-parse --verify --quiet "$bad^") || return 0
    echo "$passed" | grep -qw "$parent" ||
        { build "$parent" && judge "$plan" --repeat "$seeds" && [ "$verdict" = good ]; }
}

# A merged branch may have begun while an older bug of this kind was there.
latest=$bad
bisect || { bad=$latest && bisect --first-parent; } ||
    give_up "the search ended at $(describe "$bad"), but its parent does not pass either"

build "$bad" || give_up "$(describe "$bad") does not build again"
judge "$plan" --repeat "$seeds" --count
failed=$(member as_before)
[ "${failed:-0}" -gt 0 ] ||
    give_up "the search ended at $(describe "$bad"), but the plan does not fail again with it"
[ "$failed" -ge $confirming ] || printf 'probably the '
echo "first bad commit: $(describe "$bad")"
echo "  the $plan plan fails with it in $failed of $seeds seeds, and in none with its parent"
