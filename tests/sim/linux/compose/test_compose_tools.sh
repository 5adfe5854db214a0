#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The settings and caches of this machine's tools, which the user goes on using.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
unset COMPOSE_FILE GOFLAGS GOENV GOROOT GOCACHE XDG_CONFIG_HOME
disable_tools gnuplot
export HOME="$folder/home"
go=$folder/built telemetry=$HOME/.config/go/telemetry/local
mkdir -p "$HOME/app/src" "$HOME/cache" "$HOME/lib" "$HOME/sdk/bin" "$go/ff" "$telemetry" ~/.m2/repository/a
cd "$HOME/app"
echo 'services: {db: {image: none, command: sleep 999, x-seedbed: {image: null}}}' >compose.yaml

# flags, variables: the tests get these flags of the user.
has_flags() {
    flags=$1 && shift
    expect 0 "$seedbed" translate -- "PATH=$HOME/sdk/bin" "$@" go
    says "GOFLAGS.*\"-count=1 $flags\""
}
cp /bin/true ~/sdk/bin/go
echo GOFLAGS=-installed >~/sdk/go.env
has_flags -installed
printf 'GOFLAGS=-old\nGOFLAGS=-tags=a -p=2\nGOCACHE=%s\n#GOFLAGS=-no' "$go" >~/.config/go/env
has_flags '-tags=a -p=2' GOFLAGS=
has_flags -given GOFLAGS=-given
has_flags -installed GOENV=off
has_flags -installed "XDG_CONFIG_HOME=$HOME/lib"

requires_commands
calm=--set=faults.nemesis=null
action=$go/ff/ff$(printf %062d 0)-a
# output, date
write_action() { printf 'v1 %064d ff%062d %20d %20d\n' 0 "$1" 0 "$2" >"$action"; }
write_action 1 1000
for file in "${action%0-a}1-d" "$go/trim.txt" "$telemetry/count" ~/cache/hit ~/.m2/repository/a/a.jar; do
    echo 1 >"$file"
done
cat >check <<END
set -e
cat '$action' '${action%0-a}1-d' ~/cache/hit ~/.m2/repository/*/* >/tmp/read
cat '$go/trim.txt' '$telemetry/count' || ls '$go/ff' ~/lib src
printf v1 1<>'$action' # as Go does after linking
test ! -e '${action%0-a}2-d'
test ! -e ~/cache/miss
END
digest() {
    expect 0 "$seedbed" run $calm -- sh check
    grep '^  digest' "$folder/stdout"
}

if available pytest; then
    echo 'def test_one(): pass' >test_one.py
    digest >/dev/null
    expect 0 pytest -p no:cacheprovider # it must leave the stored copy alone
    says ' 1 passed'
fi

# Other work of Go changes no run.
before=$(digest)
write_action 1 2000
echo more | tee "${action%0-a}2-d" "$go/trim.txt" "$telemetry/count" >"$go/ff/other"
[ "$(digest)" = "$before" ] || fail "the run depends on all of Go's cache"

# A replay misses what its run has missed, until a file that it needs changes.
write_action 1 3000
echo 3 | tee ~/cache/miss >~/lib/new
expect 0 "$seedbed" replay out/compose/1
says '^the same'
! grep changed "$folder/stdout" "$folder/stderr" || fail "a needless warning"
expect 1 "$seedbed" run $calm --no-out -- sh check

# A run folder keeps its part of the build caches.
for change in 'write_action 2 3000' "rm -r '$go' ~/.m2"; do
    eval "$change"
    expect 0 "$seedbed" replay out/compose/1
    says '^the same'
    says_not 'changed|missing'
done
chmod 0 ~/cache/hit
[ -r ~/cache/hit ] || "$seedbed" replay out/compose/1 2>&1 | grep -q 'hit, .* cannot be read' ||
    fail "an unreadable file is not named"
chmod 644 ~/cache/hit
echo upgraded >~/cache/hit
"$seedbed" replay out/compose/1 2>&1 | grep -q DIFFERENT || fail "an upgrade is hidden"

# So do all runs of one command, also in the project.
mkdir .pytest_cache
touch ../busy .pytest_cache/ids
while [ -e ../busy ]; do
    mktemp -p ~/lib && mktemp -p src >>.pytest_cache/ids && touch check && sleep 0.02
done >/dev/null &
expect 0 "$seedbed" verify $calm -- ls ~/lib
expect 1 "$seedbed" sweep $calm --seeds 1..2 --out out/sweep -- sh -c 'ls ~/lib src; echo end; false'
expect 1 "$seedbed" replay "$(find out/sweep/failures -mindepth 1 -maxdepth 1 | head -n 1)"
says '^the same'
rm ../busy
wait

# One program does nearly all work. Only its name says whether it compiles.
cp /bin/dd ~/sdk/bin/compile
work='if=/dev/zero of=/dev/null bs=1 count=200000'
expect 0 "$seedbed" run $calm --no-out -- sh -c "$HOME/sdk/bin/compile $work"
says 'compiling took most of the run'
cp /bin/dd ~/sdk/bin/link # no earlier build saves linking
expect 0 "$seedbed" run $calm --no-out -- sh -c "$HOME/sdk/bin/link $work"
says_not compiling
