#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How a service starts, stops and restarts, its limits and its rights.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"

# keys of the service, its script, timed faults, further services
project() {
    printf '%s\n' "$2" >a.sh
    cat >s.yaml <<END
services:
  a: {image: "box:1", command: sh /a.sh, volumes: ["./a.sh:/a.sh:ro"], $1}
  idle: {image: "box:1", command: sleep 999}
  ${4:-}
x-seedbed: {faults: {start: 0 s, timed: [${3:-}]}}
END
}
# pattern, the times at which it was printed
printed_at() {
    found=$(sed -nE "s/^\[ *([0-9]+\.[0-9]).*\| $1\$/\1/p" run/output.txt | xargs)
    [ "$found" = "$2" ] || fail "'$1' came at '$found', not at '$2'"
}
stop='{at: 2 s, kind: stop, nodes: a, for: 1 s}'
loop='echo up; while :; do sleep 99 & wait; done'

project '' "trap 'echo got; exit' 37; $loop" "$stop"
run 0
printed_at got 2.0
project 'stop_signal: usr1, stop_grace_period: 30s' "trap 'echo got' USR1; $loop" "$stop"
run 0
printed_at got 2.0
printed_at up '0.0 32.0'
# The fault explains a test that fails while the service is still stopping, and
# a quiet period waits for that.
project 'stop_grace_period: 30s' "$loop" "$stop" 'tests: {image: "box:1",
    x-seedbed: {tests: {tolerate: ^}}, command: [sh, -c, "echo ok 1 - a; sleep $WAIT;
    echo ok 2 - b; echo not ok 3 - c; echo 1..3; $$ANTITHESIS_STOP_FAULTS 1; echo calm"]}'
WAIT=25 run 0 --tests tests
printed_at calm 32.0
WAIT=99 run 1 --tests tests
project 'restart: always' "$loop"
run 0 --set 'faults={nemesis: [upkeep]}'
grep -q 'kind: stop.*amount: "\?10 s' run/plan.yaml || fail "$(cat run/plan.yaml)"

project 'restart: always' 'echo up; echo >>/n; case $(grep -c "" /n) in
    5) sleep 10 ;; 7) sleep 99 ;; esac; exit 1'
run 0
printed_at up '0.0 0.1 0.3 0.7 1.5 11.6 11.8'
project 'restart: on-failure' 'echo up' "$stop, {at: 5 s, kind: crash, nodes: a, for: 1 s},
    {at: 8 s, kind: kill, nodes: a, for: 1 s}"
run 0
printed_at up 0.0

project 'user: app, stop_signal: TERM, stop_grace_period: 5s,
    post_start: [{command: sleep 1, user: root}, {user: root, working_dir: /etc,
      environment: [A=b;c], command: [sh, -c, "echo $$A $$PWD $$(id -u)"]}],
    pre_stop: [{command: [sh, -c, "sleep 2; id -u"]}]' "trap 'echo got; exit' TERM; $loop" \
    "$stop, {at: 9 s, kind: kill, nodes: a, for: 1 s}" \
    'b: {image: "box:1", command: sh -c "echo next", depends_on: [a]}'
run 0
printed_at 'b;c .etc 0' '1.0 5.0'
printed_at next 1.0
printed_at '(70|got)' '4.0 4.0'
expect 0 "$seedbed" replay run
expect 0 "$seedbed" verify s.yaml
project 'post_start: [{command: missing}]' "$loop"
run 2
says 'post_start ended with status 127'

facts='echo $NODE_NAME $HOSTNAME $(ulimit -Sn) $(ulimit -Hn) $(nproc) $(id -G) \
    $(cat /proc/sys/net/core/somaxconn) $(grep -E "CapEff|NoNew" /proc/self/status)'
project '' "$facts; cat /.dockerenv - && echo ended"
run 0
printed 'own n1 65536 1048576 1 0 4096 CapEff: 00000000a80425fb NoNewPrivs: 0'
printed ended
says_not 'not judged'
project 'tty: true, privileged: true, cpu_quota: 150000' "$facts; cat; echo ended"
run 0
printed ' 2 0 4096 CapEff: 000001ffffffffff'
printed_times 0 ended
project 'stdin_open: true, post_start: [{command: sh -c "sleep 20; echo hook >/f"}]' sh
run 0 --exec a -- sh -c 'cat; grep hook /f'
project 'ulimits: {nofile: {soft: 50, hard: 60}, memlock: -1}, cpuset: "0-1,5", cpus: 8,
    group_add: [mail, 99], cap_add: [cap_kill], cap_drop: [ALL], pids_limit: 4,
    sysctls: [net.core.somaxconn=7, net.ipv4.ip_forward=1, no.such=1],
    security_opt: ["no-new-privileges:true"], platform: linux/arm64' \
    "$facts; chown 1 /etc; (for i in 1 2 3; do sleep 1 & echo forked; done); true" '' \
    'b: {image: "box:1", command: sleep 99, platform: linux/arm64, tty: false}'
for tests in idle a; do
    run 0 --tests $tests --set duration='1000 s'
    printed ' 50 60 3 0 8 99 7 CapEff: 0000000000000020 NoNewPrivs: 1'
    printed 'chown.*not permitted'
    printed_times 2 forked
    says 'project leaves out: services.platform$'
    says 'sysctls that cannot be set: net.ipv4.ip_forward, no.such$'
done
expect 0 "$seedbed" replay run
run 0 --json
says '"not_judged".*services.platform'
expect 0 "$seedbed" sweep s.yaml --seeds 1..3 --jobs 1 --out all --set shared_start=null
[ "$(cat stdout all/summary.json | grep -c services.platform)" = 2 ] || fail "$(cat stdout)"

# A run begins after the files of its images, unless they are dated ahead.
{ echo '-----BEGIN CERTIFICATE-----'; printf '0\036\027\015260201174906Z' | base64; } >260201.crt
for time in 1772732946 4000000000; do # 2026-03-05 and 2096
    echo "c 755 0 bin/sleep $busybox" |
        FILE_TIME=$time /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci box at:$time '{}' >/dev/null
done
dated() {
    project '' 'busybox date +%F' '' "b: {image: 'at:$2', command: sleep 99, ${3:-}}"
    run 0
    printed "$1"
}
dated 2026-02-02 4000000000 'volumes: [./260201.crt:/c.crt:ro]'
dated 2026-03-06 4000000000 'x-seedbed: {images: {new: "at:1772732946"}}'
dated 2026-03-06 1772732946
dated 2026-03-06 1772732946 'volumes: [./260201.crt:/c.crt:ro]'
run 0 --without b
printed 2026-01-01
run 0 --set date=2026-01-05
printed 2026-01-05

for keys in 'stop_signal: LOUD' 'cap_add: [FLY]' 'ulimits: {files: 1}' 'ulimits: [1]' \
    'ulimits: {nofile: {soft: 2, hard: 1}}' 'pids_limit: many' 'cpuset: 3-1' \
    'group_add: [none]' 'pre_stop: [{user: app}]' 'pre_stop: [{command: a, user: none}]'; do
    project "$keys" true
    run 254 --tests idle
    [ "$(wc -l <stderr)" = 1 ] && grep 's.yaml:2' stderr || fail "$keys: $(cat stderr)"
done
nothing_left
