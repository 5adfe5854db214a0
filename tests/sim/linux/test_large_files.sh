#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The disk shares the memory of large files with the kernel, and a snapshot saves
# only the pages that change. Neither changes what programs read.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The disk gets only the pages that were written, even if they are more than the
# effects of one step, and than the ranges that a process keeps writable.
compile "$srcdir/tests/sim/linux/stories.c" stories
pages=17000
cat >s.yaml <<END
duration: 9 s
nodes:
  count: 1
  command: exec ./stories create b truncate:500000000 map scatter:$((pages * 8192)) fsync store tell
END
run 0
expect 0 "$seedbed" replay run --print-trace
[ "$(grep -c 'write /home/node/b @.* +4096' stdout)" -eq $((pages + 1)) ] ||
    fail "expected $((pages + 1)) written pages"

cp "$srcdir/tests/sim/linux/large_files.py" .
cat >s.yaml <<'YAML'
duration: 5 s
shared_start: {until: ready}
nodes:
  count: 1
  command: /usr/bin/python3 large_files.py
  share: [large_files.py]
  log: {ready: ready, violation: Error}
faults: {timed: [{at: 3 s, kind: crash, nodes: n1, for: 100 ms}]}
expect: {safety: true}
YAML
snapshots_agree 0
printed_times 6 'the last write'
for seed in $(seq 4 200); do
    cat run/output.txt >>all
    if grep -q 'lost .* to c' all && grep -q 'kept .* to c' all; then break; fi
    [ "$seed" -lt 200 ] || fail "all seeds lose the same: $(tail -n 6 all)"
    run 0 --seed "$seed"
done

cat >s.yaml <<'YAML'
duration: 5 s
shared_start: {until: ready}
nodes:
  count: 1
  command: |
    dd if=/dev/zero of=large bs=100k count=80; echo up; sleep 1
    echo x | dd of=large conv=notrunc; echo x >>large; sleep 9
  log: {ready: ^up}
faults: {start: 3 s, random: [{kind: pause, every: 500 ms, for: 10 ms}]}
expect: {safety: true}
YAML

# field of /proc/ID/status, process: prints the sum in MiB for it and its children.
memory() {
    grep -lsE "^P?Pid:.$2\$" /proc/[0-9]*/status | xargs cat |
        awk -v key="$1:" '$1 == key { sum += $2 } END { print int(sum / 1024) }'
}
has_file() { [ $(($(memory RssAnon "$1") + $(memory RssShmem "$1"))) -ge 190 ]; }
if ! grep -q __asan_init "$seedbed"; then # it keeps freed memory
    "$seedbed" run s.yaml --out endless --set duration=10h --set faults=null \
        --set 'nodes.command="head -c 200M /dev/zero >a; while sleep 0.001; do :; done"' >/dev/null &
    endless=$!
    (wait_until has_file $endless) && private=$(memory RssAnon $endless) || private=999
    kill $endless
    wait $endless || :
    [ "$private" -lt 80 ] || fail "the engine keeps $private MiB of a file with 200"
fi

requires strace
# seeds: prints the bytes that a sweep writes to memory files.
written() {
    expect 0 env ASAN_OPTIONS=detect_leaks=0 strace -f -o calls -e trace=pwrite64 \
        "$seedbed" sweep s.yaml --seeds "1..$1" --jobs 1 --no-out
    says "saved the start of $(($1 - 1)) of"
    awk '/pwrite64.* = [0-9]+$/ { sum += $NF } END { printf "%d\n", sum }' calls
}
few=$(written 3)
many=$(written 5)
[ "$few" -gt 8000000 ] && [ $((many - few)) -lt 200000 ] ||
    fail "3 seeds write $few bytes, and 5 seeds $many"
