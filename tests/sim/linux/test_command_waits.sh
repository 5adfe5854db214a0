#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Names of groups, health checks, waits, restart policies, and a plan that
# counts from the moment when the nodes are ready.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# second, pattern: the line was printed in the first half of that second.
printed_at() {
    printed "^\[ *$1\.[0-4].*$2"
}

# pattern: in the error for the scenario on standard input.
refused() {
    cat >s.yaml
    run 254
    grep -qF -- "$1" stderr || fail "no error with '$1': $(cat stderr)"
}

cat >s.yaml <<'END'
x-idle: &idle {count: 1, command: sleep 99}
nodes:
  groups:
    - {<<: *idle, name: api, count: 2, aliases: [Web.Example]}
    - <<: *idle
      name: db
      hostname: primary
      addresses: [172.28.0.5, "fd12::5"]
      command: |
        echo "I am $(uname -n), $(hostname -i)"
        exec perl -MIO::Socket::INET -e '$s = IO::Socket::INET->new(Listen => 5,
            LocalAddr => "172.28.0.5:80"); print {$s->accept} "hello\n" while 1'
clients:
  - start: 1 s
    command: |
      for name in api web.example api-2 db primary nobody; do
          echo "$name:" $(getent ahostsv4 $name | cut -d ' ' -f 1 | sort -u).
      done
      getent hosts db
      for _ in $(seq 20); do echo first $(getent hosts api); done
      bash -c 'cat </dev/tcp/db/80'
  - start: 1 s
    script: |
      print(connect("db:81"))
      print(pcall(connect, "api-3:80"))
expect: {may_idle: [clients.1, nodes]}  # Both of its connections are meant to fail.
end_when: [clients]
END
run 0
printed 'I am primary, 172.28.0.5'
printed_times 2 '(api|web.example): 10.0.0.1 10.0.0.2\.'
printed 'api-2: 10.0.0.2\.'
printed_times 2 '(db|primary): 172.28.0.5\.'
printed 'nobody: \.'
printed 'fd12::5 *db'
printed 'first 10.0.0.1'
printed 'first 10.0.0.2'
printed hello
printed 'nil.*refused'
printed 'found "api-3:80", expected an address'
says ' 1\.[0-9]* s.*end_when is met'

# The database is healthy at its third check. The job needs two attempts.
cat >s.yaml <<'END'
duration: 30 s
nodes:
  groups:
    - name: app
      count: 2
      after: {migrate: ended}
      command: echo app starts; sleep 1; echo up; sleep 99
      log: {ready: ^up}
    - name: db
      count: 1
      command: sleep 2.5; touch up; sleep 3; echo checks $(wc -l <log); sleep 99
      health: {command: echo >>log; echo secret; test -e up, interval: 1 s}
    - name: migrate
      count: 1
      after: {db: ready}
      restart: 1 s
      command: echo migrating; test -e tried || { touch tried; exit 1; }
clients:
  - {after: {app: ready}, start: 1 s, command: echo testing; sleep 3}
  - {after: {app: ready}, script: 'print("script"); sleep("5 s")'}
  - {background: true, command: sleep 99}
end_when: [clients]
faults:
  start: ready
  timed:
    - {at: 1 s, kind: crash, nodes: migrate, for: 1 s}
    - {at: 2 s, kind: kill, nodes: n1, for: 1 s}
END
run 0
printed_at 3 migrating
printed_at 4 migrating
printed_times 2 migrating
printed_times 3 'app starts'
printed_at 4 'app starts'
printed_at 5 script
printed_at 6 testing
printed_at 8 'app starts'
printed 'checks 3'
printed_times 0 secret
says_not '^  halts '
says ' 5\.[0-9]* s.*all nodes are ready'
says ' 10\.[0-9]* s.*end_when is met'
grep -q 'at: "2 s"' run/plan.yaml || fail "the plan has other times"
expect 0 "$seedbed" replay run
digest=$(grep '"digest"' run/run.json)
SEEDBED_ALL_WORKERS=1 run 0 --workers 3
[ "$digest" = "$(grep '"digest"' run/run.json)" ] || fail "workers change the run"

# Waits that do not end.
check=nodes.groups.db.health
run 2 --set "$check.retries=2"
says 'migrate waits for db to be ready: node 3 .db.*2 health checks; the last ended with status 1 and printed: secret'
run 0 --set "$check.retries=1" --set "$check.start_period=2s" --set "$check.start_interval=900ms"
run 2 --set "$check.command=sleep 9" --set "$check.timeout=1s" --set "$check.retries=99" --set duration=5s
says 'waits for app to be ready, which waits for migrate to end, which waits for db to be ready: .*2 health checks; the last took longer'
run 2 --set clients=null --set end_when=null --set duration=4.5s
says 'faults.start waits for app to be ready: .*no line that matches log.ready'

cat >s.yaml <<'END'
nodes:
  restart: 1 s
  groups:
    - {count: 1, restart_on: failure, command: 'echo once'}
    - {count: 1, restart_limit: 2, command: 'echo thrice'}
expect: {may_idle: [nodes.groups.0.command, nodes.groups.1.command]}
END
run 0
printed_times 1 once
printed_times 3 thrice

refused 'circle (a after b after a)' <<'END'
nodes:
  command: "true"
  groups: [{name: a, count: 1, after: {b: started}}, {name: b, count: 1, after: {a: ended}}]
END
refused 'after.a: found a group without log.ready or health' <<'END'
{nodes: {groups: [{name: a, count: 1, command: x}]}, clients: [{command: x, after: {a: ready}}]}
END
refused 'after.b: found no group of this name' <<'END'
clients: [{command: x, after: {b: ready}}]
END
refused 'nodes.addresses: found an address that is taken' <<'END'
nodes: {count: 2, command: x, addresses: [10.0.0.2]}
END
refused 'nodes.health: found no key "command"' <<'END'
nodes: {command: x, health: {retries: 2}}
END
refused 'end_when: found `clients`, expected a client' <<'END'
end_when: [clients]
END
