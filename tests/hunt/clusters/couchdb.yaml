# Needs: curl conda-forge/couchdb=3.3.1
duration: 120 s
shared_start: {until: faults}
nodes:
  count: 3
  clock: {offset: 50 ms}
  share: [env]
  command: >
    COUCHDB_ARGS_FILE=$HOME/vm.args COUCHDB_INI_FILES="etc/default.ini $HOME/local.ini" exec env/lib/couchdb/bin/couchdb
  texts:
    vm.args: -name couchdb@$NODE_IP -setcookie test -noinput +S 1 +sbwt none +sbwtdcpu none +sbwtdio none -kernel prevent_overlapping_partitions false
    local.ini: |
      [couchdb]
      database_dir = /home/node/data
      view_index_dir = /home/node/data
      [cluster]
      seedlist = couchdb@10.0.0.1,couchdb@10.0.0.2,couchdb@10.0.0.3
      [chttpd]
      bind_address = 0.0.0.0
      [admins]
      test = test
  log: {ready: Apache CouchDB has started}
clients:
  - count: 2
    after_ready: true
    workload: inserts
    config:
      driver: http
      port: 5984
      think: 100..300 ms
      header.Authorization: Basic dGVzdDp0ZXN0
      setup: PUT /db?q=1
      setup.ok: 201|412
      add: 'PUT /db/{value} {}'
      list: GET /db/_all_docs
      list.at: rows.*.id
  - after_faults: 10 s # Any replica may answer _all_docs, so this client reads the newest shard of each node.
    command: |
      PATIENCE=60 seedbed-replicas 'get() { curl -fsS -u test:test {node}:5984/_node/_local/$1; }
        get $(get _all_dbs | grep -o "shards[^\"]*" | tail -n 1 | sed s,/,%2F,g)/_all_docs'
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
expect: {linearizable: false}
