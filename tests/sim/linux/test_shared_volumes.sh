#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Volumes that several nodes mount: order, atomicity, faults and refusals.
set -eu
. "${srcdir:-.}/tests/sim/linux/shared_volumes.sh"

churn 1
# A partition does not affect a volume.
part 0 race --set 'faults.timed=[{at: 0 s, kind: partition, nodes: n1}]' \
    --set 'expect.may_idle=[faults.timed.0]'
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
