#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The keys that go with a command, and their mistakes.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

mkdir tools data
echo words >tools/list
echo first >data/a
printf '#!/bin/sh\necho server of "$NODE_NAME"\n' >server
chmod +x server
cat >s.yaml <<'YAML'
duration: 5 s
nodes:
  variables: {COLOUR: green}
  share: [tools]
  copy: {state: data}
  texts: {etc/conf: "$NODE_IP ${COLOUR} $OTHER\n"}
  groups:
    - name: own
      count: 2
      command: |
        echo "I am $NODE $NODE_NAME $NODE_IP of $NODE_COUNT, $COLOUR, ${SECRET-no secret}"
        ./server; echo; cat tools/list etc/conf
        echo second >>state/a; cat state/a
        echo more 2>/dev/null >>tools/list || echo refused
    - {count: 1, script: sleep(0)}
clients:
  - start: 2 s
    command: |
      echo "client $CLIENT is $NODE_NAME"; grep n2 /etc/hosts
      echo kept >file; sync file; cat file
expect: {may_idle: [nodes.groups.0.command]}
YAML
SECRET=leak
export SECRET
run 0
printed 'node 2 .*\| I am 2 n2 10\.0\.0\.2 of 3, green, no secret$'
printed 'node 1 .*\| server of n1$'
printed_times 2 '\| words$'
printed 'node 2 .*\| 10\.0\.0\.2 green \$OTHER$'
printed_times 2 '\| second$'
printed_times 2 '\| refused$'
printed '^\[  2\.0.* client 4 \| client 1 is c4$'
printed '\| 10\.0\.0\.2.n2'
printed 'client 4 \| kept$'
[ "$(cat tools/list data/a)" = "words
first" ] || fail "a file of the host has changed"
expect 0 "$seedbed" replay run

# A file beside the scenario that is no ./executable needs a key.
echo '{duration: 1 s, nodes: {count: 1, command: cat tools/list}}' >s.yaml
run 1
says 'its command names tools/list, but does not get that file; add tools to the key share'

# --set, the end of its message.
refuses() {
    run 254 --set "$1"
    complains "seedbed run: $2"
}
wrong() {
    refuses "$1" "--set $1: ${1%%=*}: found $2"
}
wrong 'nodes.command=" "' 'nothing, expected a command'
wrong 'nodes.restart=soon' '"soon", expected a duration such as "30 s" (ns us ms s min h d)'
wrong 'nodes.share=tools' '"tools", expected a list of paths, or a map'
wrong 'nodes.texts=[a]' 'a list, expected a map of names and texts'
wrong 'nodes.texts={../a: b}' "a wrong path, expected names with / between them, without . and .."
wrong 'nodes.copy=[data/a, tools/a]' 'a second file with the same path in the node, expected different paths'
wrong 'nodes.config={a: b}' 'a key that Linux programs do not use, expected variables, share, copy or texts'
wrong 'date=2030-02-30' '"2030-02-30", expected a day from 1971-01-01 to 2199-12-31'
wrong 'disk.model=zfs' 'an unknown model, expected ext4 or strict'
wrong 'expect.model=stack' '"stack", expected one of `seedbed list models`'
run 254 --set 'nodes.log.ready=(a'
grep -q 'nodes.log.ready: found a wrong regular expression: ' stderr || fail "$(cat stderr)"
refuses 'nodes.share=[missing]' "--set nodes.share=[missing]: nodes.share: cannot \
read $(pwd)/missing, expected a file or a folder"
refuses 'nodes.share=[.]' "s.yaml: found the run folder in $(pwd), which a Linux program \
gets, so runs would not repeat; share or copy less"
refuses 'clients=[{count: 1}]' '--set clients=[{count: 1}]: clients.0.program: found kv, which cannot talk to Linux programs, expected the key command or script'
echo '{nodes: {program: echo}}' >s.yaml
wrong 'nodes.restart=1 s' 'a key for Linux programs, expected it beside command'
echo '{nodes: {program: echo, command: x}}' >s.yaml
run 254
complains 'seedbed run: s.yaml:1:25: nodes.command: found it beside program, expected one or the other'

echo '{nodes: {count: 1, command: "sleep 2; date +%F.%T"}}' >s.yaml
run 0
printed '2026-01-01.00:00:02$'
run 0 --set date=2040-02-29
printed '2040-02-29.00:00:02$'
