#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The settings and caches of this machine's tools, which the user goes on using.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
unset COMPOSE_FILE GOFLAGS GOENV GOROOT GOCACHE XDG_CONFIG_HOME
disable_tools gnuplot
export HOME="$folder/home"
go=$folder/built telemetry=$HOME/.config/go/telemetry/local
mkdir -p "$HOME/app/src" "$HOME/cache" "$HOME/lib" "$HOME/sdk/bin" "$go/ff" "$telemetry"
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

echo '{duration: 1 ms, nodes: {count: 1, command: "true"}}' >../true.yaml
if "$seedbed" run ../true.yaml --no-out 2>&1 | grep 'cannot run commands'; then
    exit 77
fi
calm=--set=faults.nemesis=null
action=$go/ff/$(printf %064d 0)-a
for file in "$action" "$go/trim.txt" "$telemetry/count" ~/cache/hit; do
    echo 1 >"$file"
done
cat >check <<END
set -e
cat '$action' ~/cache/hit >/tmp/read
cat '$go/trim.txt' '$telemetry/count' || ls '$go/ff' ~/lib src
test ! -e ~/cache/miss
END
digest() {
    expect 0 "$seedbed" run $calm -- sh check
    grep '^  digest' "$folder/stdout"
}

if pytest --version >/dev/null 2>&1; then
    echo 'def test_one(): pass' >test_one.py
    digest >/dev/null
    expect 0 pytest -p no:cacheprovider # it must leave the stored copy alone
    says ' 1 passed'
fi

# Other work of Go changes no run.
before=$(digest)
echo 2 >"$action"
echo more | tee "$go/trim.txt" "$telemetry/count" >"$go/ff/other"
[ "$(digest)" = "$before" ] || fail "the run depends on all of Go's cache"

# A replay misses what its run has missed, until a file that it needs changes.
echo 3 | tee "$action" ~/cache/miss >~/lib/new
expect 0 "$seedbed" replay out/compose/1
says '^the same'
! grep changed "$folder/stdout" "$folder/stderr" || fail "a needless warning"
expect 1 "$seedbed" run $calm --no-out -- sh check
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
work='if=/dev/zero of=/dev/null bs=64k count=200000'
expect 0 "$seedbed" run $calm --no-out -- sh -c "$HOME/sdk/bin/compile $work"
says 'compiling took most of the run'
expect 0 "$seedbed" run $calm --no-out -- sh -c "dd $work"
says_not compiling
