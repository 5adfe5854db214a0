#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Mistakes in steps are refused, and each kind of expectation can fail.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
cd "$folder"

# run CODE STEPS [OPTION...]: a slash separates steps. The first is in line 7.
run() {
    printf '%s\n' 'duration: 4 s' 'expect: {safety: false}' \
        'nodes: {count: 3, program: cluster, config: {hash_states: on}}' \
        'clients:' '- program: cluster-steps' '  input: |' >s.yaml
    echo "$2" | tr / '\n' | sed 's/^/    /' >>s.yaml
    code=$1
    shift 2
    expect "$code" "$seedbed" run s.yaml --out out "$@"
}

while IFS='|' read -r steps message; do
    run 254 "submit a true/$steps"
    [ "$(wc -l <stderr)" = 1 ] || fail "$steps: $(cat stderr)"
    grep -q "s.yaml:8:.*$message" stderr || fail "$steps: $(cat stderr)"
done <<'END'
jump|expected a step
within|expected a duration
sleep 1|expected a duration
ready now|expected the end of the line
held 1s ready|expected a command
refused|expected a step
submit a true|expected a new name
submit b|command
submit b --after|the value is missing
submit b --after=a,b true|"b", expected a task
submit b --colour red true|unknown option
submit b make all|make
submit b echo 'a|closing quote
submit b --from 4 true|--from: found 4, expected a node from 1 to 3
approve 4|a node from 1 to 3
kill 1,|found nothing
start leader|expected all
next a joined|one of submitted
next 1 joined exit=0|one of after=
next a started after=1s|one range
check a|found nothing
check a state=done|one of waiting
check a node=n1|such as 1
result a|with --from
END
run 254 '# nothing'

while IFS='|' read -r steps message; do
    run 1 "ready/submit a echo hi/$steps"
    says "step-(failed|unfinished) at .* input line [0-9]+ \(.*\): .*$message"
done <<'END'
next a assigned|found the event submitted
await a failed|found the event completed
await a completed exit=1|found exit=0
await a started after=0..1s|needs an earlier
await a started/next a completed after=1..2s|came after
await a started/next a completed after=0..1us|came after
submit b --after-failure a true/await b started|because a ended as completed
submit b --retries 0 false/sleep 1s/check b state=completed|state=failed .exit code 1
quiet a|found the event submitted
check 2 offline=yes|found offline=no
check cluster voters=1,2|found voters=1,2,3
until a stdout=ho|not done at the end of the run; found stdout=hi
within 1s elected|the time is over
sleep 1h|not done
await a completed/cancel a|refused: task 1 has already ended
refused member drain 1|found the answer "ok"
refused other reject 1|refused: it is a member
held 1s drain 1|found the answer "ok"
pause followers/held 1s drain 1|not done
pause 3/agree 3|node 3 has not applied
pause 3/within 1s agree 3|the time is over; node 3
start 1|no step has stopped node 1
kill 1/pause 1|an earlier step has stopped node 1
END

# The verdict and the story name the first cause in a graph.
run 1 'ready/submit a true/submit link --retries 0 sleep 9/submit b --after a,link true
submit c --after b true/await link started/sleep 500ms/crash all/start all/await c completed'
says 'skipped, because link ended as failed \(node . restarted\)'
expect 0 cat out/story.txt
says 'node . restarted and has lost task 2 \(link\)'
says 'task 2 \(link\) fails and is not retried: node . restarted'

run 1 'agree all' --set nodes.config.hash_states=off
says 'set nodes.config.hash_states'
run 1 'sleep 3s' --set 'end_when=["elections >= 1"]'
says step-unfinished

# A run that the user stops is not unfinished. Faults of steps are repeatable.
run 0 'crash leader/elected/start all/pause follower/sleep 1s/start all/agree all'
says 'fault 1002: pause'
expect 0 "$seedbed" replay out --until '500 ms'
says_not step-
expect 0 "$seedbed" verify s.yaml
