#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The log lines of a program: as text, as JSON and in a trace. They show that
# settings with dots and wildcards reach it in every way.
# shellcheck disable=SC2154 # command.sh sets $seedbed
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/nodes/live/live_nodes.sh"
star='topic.orders.*.durable'
rest='topic.Big-1.>.routing'
odd='a\x0ab\x00\x1b"\x5c\xff\xc2\x9bä'

# has COUNT TEXT [FILE]
has() {
    [ "$(grep -cF -- "$2" "${3:-log1}")" -eq "$1" ] ||
        fail "expected $1 lines with '$2': $(tail -n 30 "${3:-log1}")"
}

printf '%s\n' 'self = 1' "program = $build/seedbed-kv" 'data = data1' >conf1
task 1 254
has 1 'not a shared object: only shared objects can run live' stderr

module live/talker "config.$star = on" 'config.flood = 1' 'config.odd = yes'
launch
logs 1 "left out 4900 of the program's warning lines"
has 1 "Z talker 1: $star=on"
has 100 ': warning: again'
has 1 ": error: $odd"
logs 1 ': x\{900\}\.\.\.$'

: >log1
module live/talker "config.$rest = queue" 'config.odd = yes' 'log_format = json'
kill -HUP "$(cat pid1)"
logs 1 'again: 1 setting changed'
printf 'log_probes = \377\033"\n' >>conf1
kill -HUP "$(cat pid1)"
logs 1 '"level":"error".*kept all settings'
stop 1
has 1 'Z","level":"info","program":"talker","node":1,"message":"'"$rest=queue\"}"
module live/talker 'config.bad.*.key = 1' 'log_format = json'
task 1 254
cat stderr >>log1
has 1 '"message":"conf1:6: config.bad.*.key: is refused"'
while read -r line; do
    printf '%s\n' "$line" >stdout
    json time level program node message
done <log1
module live/talker 'log_format = xml'
task 1 254
complains "seedbed-node: conf1:6: log_format: found 'xml', expected json or text"
for program in script node.lua; do
    module live/talker
    sed -i "s/^program = .*/program = $program/" conf1
    task 1 254
    complains 'seedbed-node: conf1:2: program: found a script, expected a program; a script runs live only as a client, with `seedbed script`'
done

# Audit lines wait for a slow reader.
module live/talker 'config.flood = 3' 'config.last = dropped'
mkfifo pipe
(sleep 0.5 && cat) <pipe >log1 &
"$build/seedbed-node" --config conf1 2>pipe &
echo $! >pid1
logs 1 dropped
stop 1
has 5000 ': audit: again'

cat >talk.yaml <<END
duration: "1 s"
nodes:
  count: 1
  program: $build/tests/nodes/live/talker.so
  config: {$star: a, $rest: b, "*.first": {choose: [c]}, odd: yes}
faults:
  timed:
    - {at: "500 ms", kind: config, nodes: all, config: {$star: d}}
END
expect 0 "$seedbed" run talk.yaml --seed 1 --set "nodes.config.$rest=e" \
    --set 'nodes.config.*.first.choose.0=f' \
    --set 'faults.timed[0].config.topic.draw.7.limit=g'
expect 0 "$seedbed" replay out/talk/1 --print-trace
has 1 "log info: $star=a" stdout
has 1 "log info: $star=d" stdout
has 2 "log info: $rest=e" stdout
has 2 'log info: *.first=f' stdout
has 1 'log info: topic.draw.7.limit=g' stdout
has 2 "log error: $odd" stdout
expect 254 "$seedbed" run talk.yaml --set 'nodes.config.bad.*.key=1'
has 1 'bad.*.key: is refused' stderr
