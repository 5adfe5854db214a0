title: PostgreSQL keeps the total of a bank under all faults
duration: 90 s
nodes:
  count: 1
  variables: {OPTIONS: "", AUTH: scram-sha-256, PGDATA: /data/postgres, TZ: UTC}
  texts: {password: secret}
  command: |
    PATH=/usr/lib/postgresql/$(ls /usr/lib/postgresql | tail -n 1)/bin:$PATH
    if [ ! -e $PGDATA ]; then
      initdb --username postgres --pwfile password --auth $AUTH --no-sync >/dev/null
      echo "host all all all $AUTH" >>$PGDATA/pg_hba.conf && sync
    fi
    rm -f $PGDATA/postmaster.pid /tmp/.s.PGSQL.*
    exec postgres -h 0.0.0.0 -k /tmp --deadlock_timeout=20ms --recovery_init_sync_method=syncfs $OPTIONS
  restart: 1 s
  log: {ready: ready to accept connections}
network: {links: delay 1ms 500us}
clients:
  - count: 4
    after_ready: true
    workload: bank
    config: {driver: postgres, password: secret, isolation: serializable}
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
