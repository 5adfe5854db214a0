#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A shrunk run keeps what it needs to pass once the bug is fixed.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

cat >copy.lua <<'LUA'
while true do
  local _, client = receive()
  if me.incarnation > 1 then error("the index is gone") end
  send(client, "stored")
end
LUA
cat >s.yaml <<'YAML'
duration: 10 s
nodes: {count: 6, script_file: copy.lua}
clients:
  - script: |
      sleep("5 s"); send(nodes, "store")
      for _ = 1, 3 do assert(receive("1 s"), "too few copies") end
faults:
  timed:
    - {at: 1 s, kind: pause, nodes: n1, for: 10 ms}
    - {at: 2 s, kind: crash, nodes: n1, for: 10 ms}
YAML
expect 1 "$seedbed" run s.yaml --out run
expect 0 "$seedbed" shrink run --jobs 1 --out small
says 'the index is gone'
says '^  faults +2 +1$'
says '^  nodes +6 +3$'
sed -i /gone/d copy.lua
expect 0 "$seedbed" retest small --program-of s.yaml --repeat 2 --jobs 1
