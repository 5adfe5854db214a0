#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A lack of real memory is an error that blames no node, in both isolations. A
# sanitizer's report is a crash with the words of that report.
set -eu
. "${srcdir:-.}/tests/sim/carriers/doomed.sh"

limited() {
    prlimit --as=200000000 "$seedbed" "$@"
}

# pattern: for the last line on stderr.
lacks_memory() {
    tail -n 1 stderr | grep -Eq "^seedbed run: out of memory$1; allow more" ||
        fail "stderr: $(cat stderr)"
}

requires prlimit
compile plain

for isolation in inline process; do
    set -- plain.yaml --no-out --isolation $isolation --set
    for end in glib_loop crumb_loop null_loop assert_loop; do
        expect 255 limited run "$@" nodes.config.end=$end
        lacks_memory " at 1\.[0-9]+ s in $end\(\), while node 2 ran"
    done
    expect 255 limited sweep "$@" nodes.config.end=glib_loop --seeds 1..2
    says '^  no verdict, seed [12]: out of memory at 1\.[0-9]+ s in glib_loop'
    says_not crash

    # These remain mistakes of the node.
    expect 1 "$seedbed" run "$@" nodes.config.end=absurd_size
    says 'crash at .* died of SIGTRAP in absurd_size\(\)'
    expect 1 limited run "$@" nodes.config.end=plain_abort
    says 'crash at .* died of SIGABRT in plain_abort\(\)'

    # Linux has no harmless way to start its OOM killer, so only its count rises.
    if unshare -rm true 2>/dev/null; then
        printf 'nr_free_pages 1\noom_kill 7\n' >vmstat
        counting='mount --bind vmstat /proc/vmstat && exec "$@"'
        expect 1 unshare -rm sh -c "$counting" sh "$seedbed" run "$@" nodes.config.end=plain_kill
        says 'crash at .* died of SIGKILL'
        expect 255 unshare -rm sh -c "$counting" sh "$seedbed" run "$@" nodes.config.end=counted_kill
        lacks_memory ' at 1\.[0-9]+ s, while node 2 ran'
    else
        skip_part "needs user namespaces"
    fi
done

# A search does not take the lack of memory for another result.
cat >big.yaml <<'END'
duration: 2 s
nodes:
  count: 1
  script: local s = ("x"):rep(1e7) for i = 1, 16 do disk.append("f", s) sleep("1 ms") end error("late")
END
expect 1 "$seedbed" run big.yaml --out big
for verb in shrink why; do
    expect 255 limited $verb big
    grep -q "^seedbed $verb: .*out of memory" stderr || fail "stderr: $(cat stderr)"
done

# The threads do not fit, and a run without them does.
expect 0 env SEEDBED_ALL_WORKERS=1 prlimit --as=200000000 "$seedbed" run plain.yaml \
    --no-out --set nodes.count=64 --workers 64
# A thread may die of the limit without a report. Without a limit, such a death is a finding.
set -- "$seedbed" run plain.yaml --no-out --set nodes.config.end=crowded --workers 2
expect 0 env SEEDBED_ALL_WORKERS=1 prlimit --as=2000000000 "$@"
expect 1 env SEEDBED_ALL_WORKERS=1 "$@"

# The command itself lacks memory. An input beyond the limit is not read.
truncate -s 256M jobs.csv
expect 255 limited run jobs-trace --no-out --set clients.0.input_file=jobs.csv
lacks_memory ''
truncate -s +1 jobs.csv
expect 254 limited run jobs-trace --no-out --set clients.0.input_file=jobs.csv
grep -q 'found more than 256 MiB' stderr || fail "stderr: $(cat stderr)"

has_library libubsan.so
compile undefined -fsanitize=undefined
expect 1 "$seedbed" run undefined.yaml --no-out --set nodes.config.end=first_sum
says 'crash at .* runtime error: signed integer overflow: .*, in first_sum\(\)$'
