#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A service that fails to start stops only the tests that need it.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"

# script of the service `side`, its keys, keys of the tests, keys of `web`.
# The image of `side` has another name than that of the tests.
project() {
    cat >s.yaml <<END
services:
  web: {image: "box:1", command: busybox httpd -f -h /etc, ${4:-}}
  side: {image: "library/box:1", command: [sh, -c, '$1'], ${2:-}}
  tests: {image: "box:1", command: sh -c 'busybox wget -O- web/group; sleep 30; echo tested', ${3:-}}
x-seedbed: {compose: {tests: tests}}
END
}
export services_may_fail=yes
calm=--set=faults.nemesis=null
ill='healthcheck: {test: "exit 1", interval: 1s}'
named() { says "(not judged|note) +services that failed to start: side \($1"; }

for keys in '' 'restart: always' "restart: always, $ill" "$ill"; do
    project 'echo no licence; exit 127' "$keys"
    run 0 $calm
    printed tested && named '.*status 127.*no licence'
done
project 'sleep 999' "$ill"
run 0 $calm
printed tested && named 'its last health check .*status 1'
project 'cat /proc/sys/kernel/random/uuid; exit 1' 'restart: always'
expect 0 "$seedbed" sweep s.yaml --seeds 1..10 --jobs 1 --no-out
[ "$(grep -c 'failed to start' stdout)" = 1 ] || fail "$(cat stdout)"
expect 2 "$seedbed" test s.yaml --repeat 0 --jobs 1 --out tried --strict --junit j.xml
says 'a service failed to start'
grep -q 'failed to start: side' j.xml || fail "not in JUnit"
named 'its command .*status 1' && says_not 'side exits|without faults'
grep -q 'failed to start: side' tried/report.html || fail "not in the report"
run 2 $calm --without web
says 'no service has started'

# A service that falls ill later is named. One failed check is not enough.
project 'echo >/ok; sleep 9; busybox rm /ok; sleep 999' 'healthcheck: {test: test -e /ok, interval: 1s}'
for workers in 1 2; do
    run 0 $calm --workers $workers
    says 'end unhealthy: side .*status 1'
done
expect 2 "$seedbed" test s.yaml --repeat 0 --jobs 1 --out tried
says '^note .*end unhealthy: side'
sed -i 's,test: test -e /ok,test: test -e /ok || sleep 99,' s.yaml
run 0 $calm
says 'end unhealthy: side .*too long'
sed -i 's,|| sleep 99,|| ! echo >/ok,' s.yaml
run 0 $calm
says_not unhealthy

# Needed services
project 'exit 1'
run 1 $calm --set nodes.groups.side.optional=false
sed -i s,library/,, s.yaml
run 1 $calm
mkdir code && echo 'exit 1' >code/work
for keys in 'build: .' 'volumes: ["./code:/app"], working_dir: /app' \
    'volumes: ["./code:/app/src:ro"], working_dir: /app' 'volumes: ["./code:/job"]'; do
    project '. /job/work' "$keys"
    run 1 $calm
done
project 'exit 1' 'volumes: ["./code:/settings"]'
run 0 $calm
project 'exit 1' 'volumes: ["./code:/job"], environment: [PYTHONPATH=/job]'
run 1 $calm
project 'cat /side.yml; exit 1' 'volumes: ["./code/work:/side.yml"]'
run 0 $calm
project 'exit 1' '' '' 'depends_on: [side]'
run 1 $calm
project 'sleep 999' "$ill" '' 'depends_on: {side: {condition: service_healthy}}'
run 2 $calm
for condition in healthy completed_successfully; do
    project 'exit 1' "$ill" "depends_on: {side: {condition: service_$condition, required: false}}"
    run 0 $calm
    printed tested && named 'its command .*status 1'
done

# Need comes from the tests: `board` depends on `side`, and `top` on `board`.
add() { sed -i "1a\  $1: {image: 'library/box:1', command: busybox httpd -f -h /etc, ${2:-}}" s.yaml; }
for condition in started healthy completed_successfully; do
    project 'exit 1' "$ill"
    add board "depends_on: {side: {condition: service_$condition}}"
    add top 'depends_on: [board]'
    run 0 $calm
    printed tested && says 'failed to start: .*side \(its command'
    [ $condition = started ] || { says 'board .it waits for side' && says 'top .it waits for board'; }
done
expect 0 "$seedbed" sweep s.yaml --seeds 1..10 --jobs 1 --no-out
run 1 $calm --set nodes.groups.top.optional=false

# A worker is needed once it talks to a needed service.
worker='sleep 0.2; busybox wget -O- queue/group; exit 1'
project "$worker" && add queue
run 0 $calm
run 1 $calm --set nodes.groups.queue.optional=false
sed -i s,web/group,queue/group, s.yaml
run 2 $calm
says 'talked to a needed one: side'
project "$worker" 'restart: always' '' 'depends_on: [queue]' && add queue
run 2 $calm

# A service that has started is judged, even if its first attempt failed.
project 'sleep 20; exit 1'
run 1 $calm
project 'sleep 20; exit 1' "$ill"
run 1 $calm
kill='--set=faults.timed=[{at: 5 s, kind: kill, nodes: side, for: 1 s}]'
project 'test -e /n && exit 1; echo >/n; sleep 999'
run 1 "$kill"
# shellcheck disable=SC2016  # the service's shell expands it
second='echo >>/n; test $$(grep -c "" /n) = 2 || exit 1;'
project "$second busybox httpd -f" 'restart: always'
run 0 $calm
says_not 'failed to start'
run 1 "$kill"
says 'side does not listen again'
project "$second sleep 999" 'restart: always'
run 2 "$kill"
says 'has failed at every start'

# With --run, a server runs beside its tests, and a test runner does not.
project 'busybox httpd -f -h /etc' 'hostname: own'
run 0 $calm --run side -- sh -c 'busybox wget -O- side/group && busybox hostname | grep -x own'
project 'echo began; sleep 99' 'environment: [URL=http://side:80/]'
run 0 $calm --run side -- true
printed began
project 'exit 1; serve'
run 0 $calm --run side -- true
named 'its command'
for runner in ./all 'pytest server'; do
    project "echo began; $runner" 'environment: [URL=redis://side:word@web]'
    run 0 $calm --run side -- true side
    printed_times 0 began
done
says_not 'side itself'
project ./app
run 1 $calm --run side -- false
says 'leaves out: the service side itself .add .expose'
nothing_left
