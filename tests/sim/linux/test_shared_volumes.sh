#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Volumes that several nodes mount: order, atomicity, faults and refusals.
set -eu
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

# All replicas end alike, also those that start again from the log.
faults='faults.timed=[{at: 1010 ms, kind: crash, nodes: n1, for: 1 s}, {at: 1020 ms, kind: pause, nodes: n2, for: 5 ms}]'
for seed in 1 2 3; do
    part 0 churn --seed $seed --set "$faults"
    printed_times 6 "$(grep -om1 'state True.*' run/output.txt || echo none)"
done
digest=$(grep ' digest ' stdout)
part 0 churn --seed 3 --set "$faults" --workers 2 --isolation process
says "$digest"
diff -r first before
mv first moved
expect 0 "$seedbed" replay run
mv moved first

part 0 race --set 'faults.timed=[{at: 0 s, kind: partition, nodes: n1}]'
printed_times 3 'won 120 True 120 120$'
part 0 ring --set 'network.floor=5 ms'
printed_times 3 'in order'
for fault in crash:2 kill:2 pause:0; do
    part 0 outlive --set "faults.timed=[{at: 1500 ms, kind: ${fault%:*}, nodes: n1}]"
    printed_times 2 'wrote at 2$'
    printed_times "${fault#*:}" 'locked xxx$'
done

part 0 special --set nodes.variables.USE=unmapped
printed 'read new$'
for use in 'Unix socket /v/socket' 'named pipe /v/pipe' 'memory-mapped file /v/mapped'; do
    part 2 special --set "nodes.variables.USE=${use##*/}"
    says "cannot share the $use, which node 1 also uses"
done

for mount in 'v: tmpfs' '/: tmpfs' '/v: rw' '/v: volume=a/../b' '/v: "volume=v,ro"' '/v: size=1MiB' '/v: "uid=1,volume=v"'; do
    run 254 --set "nodes.mounts={$mount}"
    grep -q 'mounts: found .* expected' stderr || fail "$mount: $(cat stderr)"
done
