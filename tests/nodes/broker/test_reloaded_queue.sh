#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A queue that is durable only after a restart confirms no message by default.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cat >"$folder/s.yaml" <<'END'
duration: 3 s
nodes: {count: 1, program: broker}
clients:
  - script: |
      local broker = require "broker"
      broker.publish("q", "before")
      sleep("2 s")
      broker.publish("q", "after")
faults: {timed: [{at: 1 s, kind: config, nodes: n1, config: {topic.q.routing: queue}}]}
END
expect 1 "$seedbed" run "$folder/s.yaml" --no-out
says 's.yaml:8: .*topic.q.durable takes effect only after a restart'
