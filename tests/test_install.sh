#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# What `make install` left serves a stranger: all of it is there, and the
# installed programs run and draw without the checkout. (That a program built
# against the installed border has the digest of the one built in is for
# test_own_program.sh.)
#
#     test_install.sh BINDIR PKGDATADIR MANDIR
set -eu

bin=$1
data=$2
man=$3
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
passed=0
. "$here/helpers/skip.sh"

fail() {
    echo "test_install: $*" >&2
    echo "0%: Checks: $((passed + 1)), Failures: 1, Errors: 0"
    exit 1
}

has() {
    [ -s "$1" ] || fail "found no $1"
    passed=$((passed + 1))
}

for program in seedbed seedbed-node seedbed-kv seedbed-call seedbed-cluster \
    seedbed-pub seedbed-sub; do
    "$bin/$program" --version >/dev/null || fail "$program --version: exit $?"
    has "$man/man1/$program.1"
    has "$data/../bash-completion/completions/$program"
    has "$data/../zsh/site-functions/_$program"
    has "$data/../fish/vendor_completions.d/$program.fish"
done
for page in mycelium-broker.1 seedbed-client.3 seedbed-tlv.3 seedbed-scenario.5 \
    seedbed-sweep.5 seedbed-broker.7 seedbed-output.7; do
    has "$man/man${page##*.}/$page"
done
for file in scenarios/raft-partition.yaml scenarios/platform/swarm.lua \
    plots/draw.gp plots/roles.gp \
    wireshark/seedbed/preferences wireshark/seedbed/seedbed.lua \
    wireshark/seedbed/protobuf_search_paths proto/raft.proto proto/broker.proto; do
    has "$data/$file"
done

# Not what happens to be in the build folder or on the PATH.
unset SEEDBED_NODE SEEDBED_PLOTS
cd "$work"
"$bin/seedbed" run "$data/scenarios/raft-partition.yaml" --isolation process \
    --quiet --capture pcap --out "$work/run" || fail "raft-partition: exit $?"
has run/run.json
"$bin/seedbed" replay run --quiet || fail "seedbed replay: exit $?"
"$bin/seedbed" run "$data/scenarios/platform/settlement.yaml" --no-out --quiet ||
    fail "a scenario of the platform does not run"
"$bin/seedbed" verify "$data/scenarios/echo-ring.yaml" --quiet ||
    fail "seedbed verify: exit $?"
if available gnuplot; then
    "$bin/seedbed" plot run >/dev/null || fail "seedbed plot: exit $?"
    has run/roles.svg
fi
# The Wireshark profile works in any folder.
if available tshark; then
    folder=$work installed_profile=$data/wireshark/seedbed
    # shellcheck source=tests/helpers/tshark.sh
    . "$here/helpers/tshark.sh"
    read_capture run/capture.pcap -n -c 2000 -Y pbf.seedbed.raft.VoteRequest.term >votes
    has votes
fi
echo "100%: Checks: $passed, Failures: 0, Errors: 0"
