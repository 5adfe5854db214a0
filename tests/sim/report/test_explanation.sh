#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The summary and the report say what a program waits for, and which power loss
# damaged the file of an error.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The client asks api, which polls db, which never answers.
cat >s.yaml <<'END'
duration: 20 s
nodes:
  groups:
    - name: db
      count: 1
      command: exec perl -MIO::Socket -e '$c = IO::Socket::INET->new(LocalPort => 90, Listen => 9)->accept; sleep 99'
    - name: api
      count: 1
      keep: [note]
      command: |
        echo kept >note
        exec perl -MIO::Socket -MIO::Select -e '$c = IO::Socket::INET->new(LocalPort => 80, Listen => 9)->accept;
          $db = IO::Socket::INET->new("n1:90"); print $db "<b>ask</b>\n"; IO::Select->new($db)->can_read'
clients:
  - {start: 1 s, command: exec bash -c 'exec 5<>/dev/tcp/n2/80; echo hello >&5; read <&5'}
END
run 2
says '^  - c3: bash waits for an answer from api:80 to `hello.*, since 1\.0.. s$'
says '^  - db: perl sleeps, for up to 8. s more$'
says_not 'only this end'
grep -rq kept run/*/n2 || fail "the file is not kept"

crashes='faults.timed=[{at: 2 s, kind: crash, nodes: db, for: 1 s}, {at: 5 s, kind: crash, nodes: db, for: 1 s}]'
lost='api: perl waits for an answer from db:90 .*; only this end still has the connection, after fault 1 \(crash db at 2.000 s\)'
run 2 --set "$crashes" --workers 2
says "$lost"
expect 2 "$seedbed" replay run
says '^the same'
expect 0 "$seedbed" report run
expect 0 cat run/report.html
says "^<li>$lost"
says 'data-fault="1"'
says_not '<b>ask'

# The client gives up, and the server still hangs.
run 1 --set "$crashes" --set "clients.0.command=exec bash -c 'read -t 9 </dev/tcp/n2/80'"
says "$lost"

run 2 --set 'faults.timed=[{at: 500 ms, kind: partition, nodes: db, for: 99 s}]'
says 'api: perl gets no answer when it connects to db:90; fault 1 \(partition db .* is still in force'
says_not 'api:80.*fault'

# The server still serves the first life of a worker, so the second gets no answer.
run 1 --set 'clients.0.command=sleep 15; false' --set 'faults.timed=[{at: 2 s, kind: crash, nodes: api, for: 1 s}]' \
    --set "nodes.groups.0.command=exec perl -MIO::Socket -e '\$s = IO::Socket::INET->new(LocalPort => 90, Listen => 9); @all = \$s->accept->getlines'" \
    --set "nodes.groups.1.command=exec bash -c 'sleep 1; exec 5<>/dev/tcp/n1/90; echo hello >&5; read <&5'"
says 'api: bash waits for an answer from db:90'
says 'db: perl waits for api, which has connected to port 90, .*only this end .* fault 1 '

cat >s.yaml <<'END'
duration: 20 s
nodes: {count: 1, command: sleep 99}
faults: {stop: 2 s}
clients: [{after_faults: 5 s, command: 'exec 7>lock; exec perl -e "open A, q(lock); flock A, 2; system q(flock lock true)"'}]
END
run 1
says 'c2: flock waits for a lock on /.*/lock, which perl has locked'
says 'c2: perl waits for its child flock'
grep '"signature"' run/run.json >signature
run 1 --set "clients.0.command=until bash -c 'true </dev/tcp/n1/80' 2>/dev/null; do sleep 4; done"
says 'c2: its last attempt to connect, to n1:80 at .* failed'
grep -qFf signature run/run.json || fail "the signature depends on the wait"

# message, suffix of files: a power loss hits many files, and a second one none.
# Then the node prints the message, in which $lost is the last empty file.
complain() {
    cat >s.yaml <<END
duration: 9 s
nodes:
  count: 1
  command: |
    if [ -d data ]; then sleep 3; lost=\$(cd data; grep -L bytes -- * | tail -n 1); echo "$1"; exit 1; fi
    mkdir data; names=\$(seq 10 40 | tr 0-9 a-j | sed 's/\$/$2/')
    (cd data; echo bytes >safe.db; touch \$names; sync)
    for name in \$names; do echo bytes >>data/\$name; done; sleep 9
faults: {timed: [{at: 1 s, kind: crash, nodes: n1, for: 1 s}, {at: 3 s, kind: crash, nodes: n1, for: 1 s}]}
END
    run 1
}
for message in 'cannot read /home/node/data/$lost: EOF' 'error in ./data/$lost.' '$lost is empty'; do
    complain "$message" .db
    says 'n1: /home/node/data/(..\.db) lost un-synced changes in fault 1 .*n1 printed: .*\1'
done
complain "cannot open '\$lost'" ''
says 'data/.. lost un-synced'
complain 'error in safe.db, other/$lost or x$lost; see the $lost' ''
says_not 'lost un-synced changes'
run 1 --set 'faults={}' --set 'expect={criteria: [answers >= 2]}' --set 'clients=[{start: 1 s, script: "connect(\"n1:90\"):read(9) count(\"answers\") sleep(\"1 h\")", background: true}]' \
    --set "nodes={count: 1, command: 'exec perl -Mthreads -Mthreads::shared -MIO::Socket -e ''share \$l; lock \$l; async { lock \$l }; \$c = IO::Socket::INET->new(LocalPort => 90, Listen => 9)->accept; print \$c 8 x 900; <\$c>'''}"
says '^  n1 +perl waits for another host; threads that wait for a lock .*: 1 of 2$'
