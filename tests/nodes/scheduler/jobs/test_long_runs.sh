#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Runs of years, and the setting idle_heartbeat that makes them cheap.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

cd "$folder"
disable_tools gnuplot
run() {
    "$seedbed" run "$scenarios/jobs-trace.yaml" --out run "$@"
}

# An idle day has few events, and each killed leader is replaced within seconds.
expect 0 run --set duration=1d \
    --set 'expect.criteria=[events <= 25000, takeover-time <= 7 s, elections <= 24]'
says 'kill 23 of 23'

# A leader that loses power is replaced, too, but later.
expect 0 run --set duration=1h --set 'faults.timed=[{at: 15 min, kind: crash, nodes: leader}]' \
    --set 'expect.criteria=[takeover-time <= 605 s, elections >= 2, jobs-submitted >= 20]' \
    --set 'faults.random=[]' --set 'expect.may_idle=[duration]'

# A follower that has lost its stream in silence gets a new one, and rests again.
expect 0 run --set duration=1d --set 'faults.random=[]' \
    --set 'faults.timed=[{at: 3 h, kind: crash, nodes: n1, for: 1 s}]' \
    --set 'expect.criteria=[events <= 15000, elections <= 2]'

# The longest run, with drifting clocks, a long job, and a job and a fault at its end.
printf '%s\n' submit_days,run_days,cpus 0,400,128 1,1,1 1829,0.5,1 >years.csv
cat >years.yaml <<'END'
duration: 1830 d
nodes:
  count: 1
  program: cluster
  clock: {drift: 100 ppm}
  config: {cpus: 128, idle_heartbeat: 1 h, task_lease: 90 d, member_heartbeat: 10 d,
           offline_after: 30 d, probe_period: 1 h, exchange_interval: 0, reconnect_interval: 0}
clients: [{program: cluster-jobs, input_file: years.csv, start: 10 s, think: 0, timeout: 30 s}]
faults: {timed: [{at: 1828 d, kind: kill, nodes: n1, for: 1 h}]}
expect:
  criteria: [tasks-completed >= 3, task-wait.max >= 398 d, task-wait.max <= 400 d, crashes >= 1]
END
expect 0 "$seedbed" run years.yaml --out run
grep -q '^line 4,.,1580[0-9]*.*SUCCESSFULLY' run/jobs.csv || fail "the last job is missing"
expect 254 run --set duration=1831d
complains 'seedbed run: --set duration=1831d: duration: found "1831d", expected 1 ns..1830 d'
