# The shop with the programs of this machine, for bench_shop.
title: The order service under faults
duration: 40 s
nodes:
 
  share: {api: api, payments: payments, worker: worker, db: db, node_modules: node_modules, /etc/hosts: hosts}
  variables:
    DATABASE_URL: postgres://shop:shop@postgres:5432/shop
    REDIS_URL: redis://redis:6379
    PAYMENTS_URL: http://payments:4000
  groups:
    - name: postgres
      count: 1
      variables: {PGDATA: /data/postgres}
      command: |
        set -e
        PATH=/usr/lib/postgresql/15/bin:$PATH
        if [ ! -e $PGDATA ]; then
          initdb --username shop --auth trust --no-sync >/dev/null
          echo 'host all all all trust' >>$PGDATA/pg_hba.conf
          echo 'CREATE DATABASE shop' | postgres --single postgres >/dev/null
          postgres --single -j shop <db/schema.sql >/dev/null
          sync
        fi
        rm -f $PGDATA/postmaster.pid
        exec postgres -h 0.0.0.0 -k /tmp --recovery_init_sync_method=syncfs
      log: {ready: ready to accept connections}
    - name: redis
      count: 1
      command: redis-server --protected-mode no --appendonly yes --appendfsync always
    - {name: payments, count: 1, command: node payments/server.js}
    - {name: api, count: 2, command: node api/server.js, restart: 1 s}
    - {name: worker, count: 1, command: python3 worker/worker.py, restart: 1 s}
clients:
  - name: tests
    start: 2 s
    share: {tests: tests, /etc/hosts: hosts}
    variables: {API_URLS: "http://api-1:3000,http://api-2:3000"}
    log: {violation: ^(FAILED|ERROR) tests/}
    command: |
      set -e
      python3 -m pytest -p no:cacheprovider --tb=short tests
     
      for type in invoke ok; do echo '{"process":0,"type":"'$type'","f":"write","key":"done","value":1}' >&3; done
end_when: [operations_ok >= 1]
network: {links: delay 1ms 500us}
faults:
  start: 2 s
  stop: 7 s
  random:
    - {kind: partition, every: 5 s, nodes: one, for: 0.2..2 s}
    - {kind: pause, every: 5 s, nodes: one, for: 0.2..2 s}
    - {kind: kill, every: 5 s, nodes: [api:one], for: 0.2..2 s}
    - {kind: crash, every: 10 s, nodes: worker, for: 0.2..2 s}
    - {kind: crash, every: 10 s, nodes: redis, for: 0.2..2 s}
    - {kind: crash, every: 10 s, nodes: postgres, for: 0.2..2 s}
