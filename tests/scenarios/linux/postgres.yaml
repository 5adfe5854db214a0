# Transactions run at the level clients.0.config.isolation, and are judged at the level
# clients.0.config.consistency. PostgreSQL's manual ("Transaction Isolation") says why:
#
#   isolation        passes                     fails
#   read-committed   strong-read-committed      snapshot-isolation: G-single, because each
#                                               statement has its own snapshot
#   repeatable-read  strong-snapshot-isolation  serializable: G2-item, a write skew
#   serializable     also serializable
#
# PostgreSQL's repeatable read is snapshot isolation. The checker's level of that name
# is Adya's, which is stronger. Many transactions fail, because they conflict.
#
# An asynchronous commit is acknowledged before it is durable. So a power loss or a kill
# loses commits, and the scenario fails, with
#   --set nodes.variables.OPTIONS=--synchronous_commit=off
# A lost commit shows as two reads in incompatible-order. linearizability.txt in the
# run folder has the transactions of each anomaly.
# With --fsync=off, a power loss can also damage tables.
title: PostgreSQL keeps its isolation levels under kills and power losses
duration: 30 s
nodes:
  count: 1
  variables: {OPTIONS: "", PGDATA: /data/postgres, TZ: UTC}
  command: |
    set -e
    PATH=/usr/lib/postgresql/$(ls /usr/lib/postgresql | tail -n 1)/bin:$PATH
    if [ ! -e $PGDATA ]; then
      initdb --username postgres --auth trust --no-sync >/dev/null
      echo 'host all all all trust' >>$PGDATA/pg_hba.conf
      echo 'CREATE TABLE seedbed (k text PRIMARY KEY, v text)' | postgres --single postgres >/dev/null
      sync
    fi
    rm -f $PGDATA/postmaster.pid # a power loss during the start can leave it empty
    exec postgres -h 0.0.0.0 -k /tmp --deadlock_timeout=20ms --recovery_init_sync_method=syncfs $OPTIONS
  log: {ready: ready to accept connections, violation: "PANIC:"}
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 2 ms}
clients:
  - count: 4
    start: 1 s
    config:
      driver: postgres
      finish: 3 s
      think: 0..5 ms
      isolation: serializable
      consistency: serializable,strong-snapshot-isolation
    workload: appends
faults:
  start: 1.2 s
  stop: 2.5 s
  random:
    - {kind: crash, every: 1 s, for: 10..200 ms}
    - {kind: kill, every: 2 s, for: 10..200 ms}
    - {kind: pause, every: 2 s, for: 10..300 ms}
    - {kind: disk-slow, every: 2 s, amount: 1..10 ms, for: 0.1..0.5 s}
end_when: [clients_finished >= 4]
expect: {linearizable: true, operations: 50}
