#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed mutate` with step programs: each kind of mutation is noticed by a
# scenario that looks for it, and gets away in one that does not.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot addr2line

# CODE OPTION...
mutate() {
    code=$1
    shift
    expect "$code" "$seedbed" mutate --repeat 1 --jobs 2 --for 1h "$@"
}

cat >store.yaml <<'END'
duration: 5 s
disk: {sync: 50 ms}
nodes:
  groups:
    - name: store
      count: 1
      script: |
        while true do
          local _, from = receive()
          local count = #disk.records("log-17-ea")
          sleep("5 ms")
          disk.append("log-17-ea", {})
          assert(disk.sync("log-17-ea"))
          send(from, {type = "stored", count = count})
        end
clients:
  - config: {checks: true, crashes: true}
    script: |
      for count = 0, 9 do
        sleep("100 ms")
        send(1, {})
        local answer = receive("200 ms")
        local more = receive("10 ms")
        assert(not config.checks or answer.count == count and not more)
        if config.crashes then fault{kind = "crash", nodes = "n1", ["for"] = "10 ms"} end
      end
expect: {may_idle: [clients.0.script.faults]}
END
mutate 0 store.yaml
for mutation in early-sync:all no-sync:log-N-N lost-file:log-N-N lost-timer:all \
    no-send:script/stored send-twice:script/stored; do
    says "^  $mutation@store +by script-error, seed 1$"
done
says 'noticed 6 of 6 mutations in 1 seed'

mutate 1 store.yaml --set clients.0.config.checks=false
says '^6 got away'
says_not 'The nodes write files'
mutate 1 store.yaml --set clients.0.config.crashes=false --repeat 3
says '^2 got away'
says 'took effect 30 times in 3 seeds; no node lost power'
says '^1 never took effect'
says '^The nodes write files, but none lost power'
command=$(grep 'mutation=no-sync' stdout)
expect 0 sh -c "$command"
says '^  mutation    no-sync'
[ ! -s stderr ] || fail "$(cat stderr)"
expect 1 sh -c "$command --set clients.0.config.crashes=true --out failure"
expect 1 "$seedbed" replay failure
says '^the same'
expect 0 "$seedbed" shrink failure --jobs 1
grep -q '^mutation: .*no-sync' failure/shrunk/scenario.yaml || fail "shrink lost the key"

mutate 2 store.yaml --set clients.0.config.crashes=false --skip '*-sync:*' --json
json problem seeds noticed got_away unknown not_tried no_effect mutations
says '"noticed" : 3'
says '"outcome" : "no_effect"'
sed 's/receive("200 ms")/receive()/' store.yaml >waits.yaml
mutate 2 waits.yaml --only 'no-send:*'
says '^1 without a verdict'

# Effects with a token, and frames of a stream. Raft tolerates duplicates.
mutate 0 "$scenarios/raft-chaos.yaml" --only 'early-send:*/vote_reply' \
    --only no-send:kv/reply --only lost-timer:raft/1
says 'vote_reply +by durable-vote'
says '^3 noticed'
mutate 1 "$scenarios/raft-installs.yaml" --only 'send-twice:raft/snapshot_reply' \
    --set expect=null

# A built-in program, a shared object and an executable.
set -- "$scenarios/echo-ring.yaml" --only 'no-send:*' --skip '*/answer'
mutate 1 "$@"
set -- "$@" --set 'expect.criteria=[messages_sent >= 10]'
mutate 0 "$@"
mutate 0 "$@" --set "nodes.program=$build/tests/nodes/echo.so"
mutate 0 "$@" --set "nodes.program=$build/tests/nodes/echo" --isolation process

# A mutation that never takes effect changes nothing. Others repeat exactly.
digest() {
    "$seedbed" run store.yaml --no-out "$@" | tee stdout | grep '^  digest' || fail "no digest"
}
[ "$(digest)" = "$(digest --set mutation=no-sync:log-N-N@other)" ] || fail "another run"
says '^UNKNOWN '
says 'no-sync:log-N-N@other never took effect'
expect 2 "$seedbed" sweep store.yaml --repeat 2 --no-out --set clients.0.config.checks=false \
    --vary mutation=no-sync:log-N-N@store,no-sync:typo
says 'no-sync:typo never took effect'
expect 0 "$seedbed" verify store.yaml --set mutation=early-sync:all@store \
    --set clients.0.config.checks=false

mutate 2 store.yaml --set disk.sync=1s
grep -q 'must pass without a mutation, but is violated' stderr || fail "$(cat stderr)"
mutate 2 store.yaml --only nothing
grep -q "'nothing' matches no" stderr || fail "$(cat stderr)"
mutate 2 "$scenarios/raft-chaos.yaml" --only no-send:kv/reply --only nothing
grep -q "'nothing' matches no" stderr || fail "$(cat stderr)"
mutate 2 store.yaml --set clients.0.config.crashes=false --repeat 1 --only 'no-sync:*' --only nothing
mutate 2 store.yaml --for 1ns
complains 'seedbed mutate: no run has ended in time (try a longer --for)'
for wrong in --for=0s --repeat=0 --jobs=x --set=mutation=no-sync:log \
    --set=mutation=no-sync --set=nodes.program=./missing.so; do
    mutate 254 "$scenarios/echo-ring.yaml" "$wrong"
    [ "$(wc -l <stderr)" -eq 1 ] || fail "$wrong: $(cat stderr)"
done
nothing_left
