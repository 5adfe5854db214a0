#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A broker cluster in traces, and another program on its channel.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
requires protoc
run=$folder/run

expect 0 "$seedbed" run "$srcdir/tests/sim/protocols/three_messages.yaml" --out "$run" \
    --trace text --trace perfetto
expect 0 cat "$run/trace.txt"
says '> bye to client .*: not leader'
says '< subscribe from client 5 .*: t, group g, prefetch 256$'
says '< publish from client 4 .*: t, sequence 1\.\.3, size 6000$'
says '< confirm from .*: t, ok, offset 0\.\.2, level majority, sequence 1\.\.3$'
says '< deliver from .*: t, offset 0\.\.2, tag 1\.\.3, delivery 1, '
says 'message.taken: t, offset 2, id 3, delivery 1, sequence 3 of producer '
says 'message.settle: reject, id 2$'
says 'broker.group: t, group g, client 5 joins, members 1, backlog 0$'
says 'return: t, group g, offset 0.*, as dead letters$'
says_not noise
index=$(sed -n 's/.*proposes index \([0-9]*\), store: t, .*/\1/p' "$run/trace.txt")
says "raft.append: index $index, .* size 60..$"
for node in 1 2 3; do
    says "node $node . broker.entry: applies index $index, store: t, offset 0\.\.2, "
done

protoc --decode=perfetto.protos.Trace -I"$srcdir/tests/sim/trace" perfetto.proto \
    <"$run/trace.perfetto-trace" >"$folder/stdout"
says '"received publish from '
says "\"broker.entry: applies index $index, store: t, "
says '"t, g: at most 3"'

cat >"$folder/own.yaml" <<END
duration: 1 s
nodes: {count: 2, program: $build/tests/sim/protocols/own_bytes.so}
END
expect 0 "$seedbed" run "$folder/own.yaml" --out "$run" --trace text
says_not producers
expect 1 grep '"broker_' "$run/run.json"
expect 0 cat "$run/trace.txt"
says 'broker 2 < message from 1 .*: "good morning"$'
says 'broker 2 < 12 bytes from 1 m[0-9.]*$'
