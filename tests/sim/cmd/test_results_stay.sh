#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# No command deletes a failure or a user's file, and folders do not pile up.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot
cat >s.yaml <<'END'
duration: 1 s
nodes: {count: 2, script: return}
faults: {timed: [{at: 10 ms, kind: pause, nodes: n1, for: 10 ms}]}
clients: [{script: 'sleep("50..90 ms") assert(not config.bad, config.bad)'}]
END
bad=--set=clients.0.config.bad=one worse=--set=clients.0.config.bad=two

# folder, then the numbers that its earlier versions must have
kept() {
    base=$1
    shift
    found=$(for old in "$base".~*; do [ ! -e "$old" ] || echo "${old##*.}"; done | tr -d '~' | xargs)
    [ "$found" = "$*" ] || fail "$base: found the numbers '$found', expected '$*'"
}

told() {
    grep -qx "seedbed $1: the earlier $2 is kept as .*/$3" stderr || fail "$3: $(cat stderr)"
}

for verb in run sweep; do
    set -- "$seedbed" $verb s.yaml --out $verb
    [ $verb = run ] || set -- "$@" --seeds 1..3 --jobs 1 --csv $verb/runs.csv --junit $verb/runs.xml

    # Passing results go, with all that other verbs have added.
    for _ in 1 2; do
        expect 0 "$@"
        expect 0 "$seedbed" report $verb
        [ $verb = sweep ] || expect 0 "$seedbed" replay run --trace text
    done
    expect 1 "$@" $bad
    expect 1 "$@" $bad
    kept $verb

    # Another failure does not replace the first, nor does a pass.
    expect 1 "$@" $worse
    told $verb folder "$verb.~1~"
    expect 0 "$@"
    kept $verb 1 2
    expect 1 "$seedbed" retest "$verb.~1~" --repeat 1
    says 'one'

    # A failure that is kept already is not kept again.
    expect 1 "$@" $bad
    expect 0 "$@"
    kept $verb 1 2

    # Neither the name of a file nor an earlier content makes it Seedbed's.
    echo mine >$verb/latency.svg
    expect 0 "$@"
    grep -q mine "$verb.~3~/latency.svg" || fail "$verb: a new file is lost"
    expect 0 "$seedbed" report $verb
    echo mine >>$verb/report.html
    expect 0 "$seedbed" report $verb
    told report file 'report.html.~1~'
    expect 0 "$@"
    grep -qx mine "$verb.~4~/report.html.~1~" || fail "$verb: an edit is lost"

    # Older releases wrote no record.
    rm $verb/.seedbed-files
    expect 0 "$@" --quiet
    [ ! -s stderr ] || fail "not quiet: $(cat stderr)"
    expect 0 "$@"
    kept $verb 1 2 3 4 5
done

# A folder that the user has emptied shows no failure.
rm -r run.~1~/*
expect 1 "$seedbed" run s.yaml --out run $bad
expect 0 "$seedbed" run s.yaml --out run
kept run 1 2 3 4 5 6
rm run/*
expect 0 "$seedbed" run s.yaml --out run
kept run 1 2 3 4 5 6

# Each failed seed counts, also if its kind comes again.
expect 1 "$seedbed" sweep s.yaml --out few --seeds 1..2 --jobs 1 $bad
expect 1 "$seedbed" sweep s.yaml --out few --seeds 1..9 --jobs 1 $bad
kept few
set -- few/failures/*
[ $# = 1 ] || fail "a better example has not replaced the first: $*"
expect 1 "$seedbed" sweep s.yaml --out few --seeds 1..8 --jobs 1 $bad --restart
kept few 1

# An example that an earlier command has shown stays.
expect 1 "$seedbed" sweep s.yaml --out more --seeds 1..1 --jobs 1 $bad
cp more/failures/*/run.json first.json
expect 1 "$seedbed" sweep s.yaml --out more --seeds 1..9 --jobs 1 $bad --resume
cmp first.json more/failures/*/run.json || fail "--resume has replaced an example"

expect 0 "$seedbed" run s.yaml --out edited
echo '!report.html' >>edited/.gitignore
expect 0 "$seedbed" run s.yaml --out edited
grep -q report edited.~1~/.gitignore || fail "an edited .gitignore is lost"

# An archive of another run stays.
expect 1 "$seedbed" run s.yaml --out packed $bad
expect 0 "$seedbed" pack packed
sleep 1 # the time of packing makes no other archive
expect 0 "$seedbed" pack packed
kept packed.tar.gz
expect 0 "$seedbed" run s.yaml --out packed
expect 0 "$seedbed" pack packed
told pack file 'packed.tar.gz.~1~'

# The work on a failure stays, although the failure comes again.
expect 1 "$seedbed" run s.yaml --out work $bad
for _ in 1 2; do
    expect 0 "$seedbed" shrink work --jobs 1
done
kept work/shrunk
expect 1 "$seedbed" run s.yaml --out work $bad
[ -f work.~1~/shrunk/run.json ] || fail "the shrunk run is lost"

# A merge is a sweep like any other.
for _ in 1 2; do
    expect 1 "$seedbed" merge all few --junit all/all.xml
done
[ -z "$(find all -name '*~')" ] || fail "a merge has kept its own files: $(find all -name '*~')"
expect 0 "$seedbed" sweep s.yaml --out all --repeat 1
kept all 1
nothing_left
