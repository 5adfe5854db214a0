#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# One program starts child processes in the simulator and in a live node.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"
node=
trap '[ -z "$node" ] || kill -9 "$node"; rm -rf "$folder"' EXIT
program=$build/tests/nodes/spawner.so
ARG1='WORD=a b' ARG2=sh ARG3=-c COPIES=1 SIGNAL=15
ARG4='trap "" TERM; echo $WORD; sleep 6; echo late >&2; exit 3'

cat >children.yaml <<END
name: children
duration: 10 s
nodes:
  count: 3
  program: "$program"
  config: {arg1: $ARG1, arg2: sh, arg3: -c, arg4: '$ARG4', copies: 3, signal: 15}
faults:
  timed:
    - {at: 1 s, kind: stop, nodes: n1, amount: 7 s}
    - {at: 1 s, kind: pause, nodes: n2, for: 7 s}
    - {at: 1 s, kind: kill, nodes: n3, for: 1 s}
END
expect 0 "$seedbed" verify children.yaml --seed 1
expect 0 "$seedbed" run children.yaml --seed 1
expect 0 "$seedbed" replay out/children/1 --print-trace
says "1 > spawn child #2: 'WORD=a b' sh -c 'trap .* after #1"
says '1 < child #2 stdout: a b$'
says '1 > signal 15 to child #2$'
says ' 6\.0.* 1 < child #2 stderr: late$'
says ' 8\.0.* 2 < child #2 exited with 3$'
sed -i 's/exit 3/true || make all/' children.yaml
expect 1 "$seedbed" run children.yaml --seed 2
says 'cannot simulate `make all`'

configure() {
    printf '%s\n' 'self = 1' "program = $program" 'data = data' \
        'peer.1 = unix:peer' >conf
    printf 'config.%s\n' "arg1 = $ARG1" "arg2 = $ARG2" "arg3 = $ARG3" \
        "arg4 = $ARG4" "copies = $COPIES" "signal = $SIGNAL" >>conf
}

# runs SCRIPT LINE...: the live node prints exactly these lines.
runs() {
    ARG4=$1
    configure
    shift
    expect 1 timeout -s KILL 30 env --ignore-signal=CHLD,QUIT \
        --block-signal=USR1 "$build/seedbed-node" --config conf 7<conf
    printf '%s\n' "$@" | cmp -s - stdout || fail "$ARG4: $(tail stdout stderr)"
}

# starts SCRIPT [OUTPUT]: waits until the script has written the file pids.
starts() {
    ARG4=$1
    configure
    rm -f pids
    "$build/seedbed-node" --config conf >"${2:-output}" 2>log &
    node=$!
    wait_until test -s pids
}

# ends CODE [LINE]
ends() {
    expect "$1" wait "$node"
    node=
    [ $# = 1 ] || [ "$(cat output)" = "$2" ] || fail "$ARG4: $(cat output log)"
}

all_dead() {
    read -r pids <pids
    for pid in $pids; do
        ! grep -qs '^State:.[^Z]' "/proc/$pid/status" || return 1
    done
}

runs 'echo "$WORD"; pwd -P; echo oops >&2; exit 3' 'a b' "$(pwd -P)" 'exit 3'
grep -qx oops stderr || fail "stderr is lost"
runs 'ls /proc/$$/fd; readlink /proc/$$/fd/0' 0 1 2 /dev/null 'exit 0'
runs 'seq 50000' "$(seq 50000)" 'exit 0'
runs 'exec >&- 2>&-; sleep 0.1; kill -10 -$$' 'exit 138'
(ARG2='grep' ARG3='-cEe^Sig(Blk|Ign):.0+$' && runs /proc/self/status 2 'exit 0')
(ARG2=./conf && runs true 'exit 126')
grep -q "cannot run './conf': Permission denied" stderr || fail "$(cat stderr)"
(ARG1=PATH=$folder && runs true 'exit 127')
grep -q "cannot run 'sh': No such file" stderr || fail "$(cat stderr)"

# Grandchildren hold the pipes, inside the group and outside of it.
runs 'sleep 60 & echo $! >pids' 'exit 0'
wait_until all_dead
rm pids
runs 'setsid sh -c "echo \$\$ >pids; exec yes >&2" & until test -s pids; do sleep 0.01; done' 'exit 0'
wait_until all_dead
rm pids
runs 'timeout 600 sh -c "echo \$\$ >pids; exec sleep 600" & until test -s pids; do sleep 0.01; done' 'exit 0'
wait_until all_dead

starts 'sleep 60 & trap "" TERM; echo $! >pids; wait $!; exit $(($? - 100))'
kill "$node"
ends 0 'exit 43'

family='trap "" TERM HUP; sleep 60 & echo $PPID $$ $! >pids; wait'
SIGNAL=9
starts "$family"
kill "$node"
ends 0 'exit 137'
wait_until all_dead
starts "$family"
kill -9 "$node"
ends 137
wait_until all_dead
starts "$family"
kill -9 "$(cut -d' ' -f1 pids)" # the keeper
ends 1 'exit 137'
wait_until all_dead

# Output and exit both wait for a paused node.
waits='until test -e go; do sleep 0.01; done'
starts 'sleep 60 & echo $PPID $$ $! >pids;'"$waits; seq 9000"
kill -STOP "$node"
touch go
wait_until all_dead
kill -CONT "$node"
ends 1 "$(seq 9000; echo 'exit 0')"

# A node that is flooded still hears that it should stop.
starts 'yes & head -c 20000000 /dev/zero; echo $! >pids; wait' /dev/null
kill "$node"
ends 0

COPIES=40 ARG4=true
configure
expect 1 prlimit --nofile=64 "$build/seedbed-node" --config conf
says 'exit 0'
says 'exit 126'
[ "$(grep -c 'exit 126' stdout)" = "$(grep -c '^seedbed-node: .*Too many open' stderr)" ] &&
    grep -q 'spawner 1: cannot start a process' stderr &&
    [ "$(wc -l <stdout)" = 40 ] || fail "$(cat stdout stderr)"
