#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# `seedbed mutate` with an unmodified Linux program.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >counter.yaml <<'END'
disk: {sync: 50 ms}
nodes:
  count: 1
  texts:
    counter.sh: |
      sleep 0.1
      count=$(($(cat count) + 1))
      echo $count >count.new; sync count.new; mv count.new count; sync .
      echo $count >/dev/tcp/10.0.0.2/7000
      sleep 100
  command: bash counter.sh
clients:
  - config: {fault: crash}
    script: |
      local lines = {}
      listen(function(node)
        for _ = 1, 2 do lines[#lines + 1] = node:read("line") end
      end, ":7000")
      for count = 1, 6 do
        for _ = 1, 200 do
          if not lines[count] then sleep("5 ms") end
        end
        assert(lines[count] == tostring(count))
        fault{kind = config.fault, nodes = "n1", ["for"] = "10 ms"}
      end
END
set -- "$seedbed" mutate counter.yaml --repeat 1 --for 1h --set disk.model=strict
expect 0 "$@"
for mutation in early-sync:all no-sync:count.new no-sync:/folders lost-file:count \
    lost-timer:all no-send:tcp/to-7000 send-twice:tcp/to-7000; do
    says "^  $mutation +by script-error"
done
says 'noticed 7 of 7'

# A process that is killed loses nothing that it has written.
expect 1 "$@" --set clients.0.config.fault=kill --only '*-sync:*'
says '^3 got away'

# The messages of a Maelstrom node are named after their types.
if available /usr/bin/python3; then
    expect 0 "$seedbed" mutate "$scenarios/linux/maelstrom.yaml" --repeat 1 --for 1h \
        --set nodes.count=1 --set clients.0.config.workload=echo --only 'no-send:*'
    says 'no-send:clients/echo_ok +by workload'
fi
