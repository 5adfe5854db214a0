# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of shared volumes share.
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cp "$srcdir/tests/sim/linux/shared_volumes.py" .
mkdir -p first/a/a first/a/b first/b/c
echo first | tee first/c first/a/c first/a/a/a first/a/b/b >first/b/c/a
cp -r first before
cat >s.yaml <<'END'
duration: 4 s
nodes:
  count: 3
  command: exec python3 -uS ./shared_volumes.py $PART
  share: {"@v": first, shared_volumes.py: shared_volumes.py}
  mounts: {/v: volume=v, /again: "ro,volume=v"}
END
# exit code, function of shared_volumes.py, options
part() {
    code=$1 name=$2
    shift 2
    run "$code" --set "nodes.variables.PART=$name" "$@"
}

# seed, options: all replicas end alike, also those that start again from the log.
churn() {
    part 0 churn --seed "$@" --set 'faults.timed=[{at: 1010 ms, kind: crash, nodes: n1, for: 1 s},
        {at: 1020 ms, kind: pause, nodes: n2, for: 5 ms}]'
    printed_times 6 "$(grep -om1 'state True.*' run/output.txt || echo none)"
    diff -r first before
}
