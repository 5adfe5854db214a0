#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# The node program of declared services in the simulator: the cases of front.lua,
# calls of a guest, and the example of the bank. With arguments, it runs only
# these cases, on the platform.
set -eu

seedbed=$PWD/seedbed
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
here=tests/nodes/declared/node
cp $here/*.so "${srcdir:-.}/$here/front.lua" "${srcdir:-.}/$here/guest.yaml" "$work"
cp "${srcdir:-.}"/nodes/examples/bank/bank.[ly]* "$work"
cd "$work"

fail() {
    echo "test_front: $*" >&2
    echo "0%: Checks: 1, Failures: 1, Errors: 0"
    exit 1
}

# check CASE [PROGRAM [MORE SETTINGS]]
check() {
    cat >"$1.yaml" <<END
duration: 20 s
nodes:
  count: 3
  program: ${2:-./bank.so}
  config: {snapshot_threshold: "30", snapshot_trailing: "4"${3:+, $3}}
network: {links: "delay 1ms"}
clients: [{script_file: front.lua, start: "1 s", config: {case: $1}}]
END
    "$seedbed" run "$1.yaml" --seed "${SEED:-1}" --no-out >said 2>&1 ||
        fail "$*: exit $?: $(cat said)"
}

if [ $# -gt 0 ]; then
    for case; do check "$case" platform; done
    exit
fi

for case in sessions nonsense election prompt cut_off crowd large memory settings doubt gateway; do
    check $case
done
for case in barrier full_by_setting metrics full_telemetry greedy bodies patterns users \
    orders resume expired trimmed export; do
    check $case platform
done
# The follower asks the leader how far it has to be.
check prompt ./bank.so 'reads: log, follower_reads: "off"'
"$seedbed" sweep guest.yaml --seeds 1..6 >said 2>&1 || fail "guest: $(cat said)"

for seed in 1 2 3 4; do
    "$seedbed" run bank.yaml --seed $seed --out bank$seed >said 2>&1 || fail "bank: $(cat said)"
done
grep -q '"raft-install-log-replaced" : [1-9]' bank?/run.json || fail "no snapshot was installed"
"$seedbed" run bank.yaml --seed 1 --isolation process --out apart >said 2>&1 || fail "$(cat said)"
[ "$(grep '"digest"' bank1/run.json)" = "$(grep '"digest"' apart/run.json)" ] ||
    fail "the digest differs in processes"
echo "100%: Checks: 1, Failures: 0, Errors: 0"
