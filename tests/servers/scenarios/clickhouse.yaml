# Needs: clickhouse-server curl
title: ClickHouse keeps a row through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    sed -i 's|<!-- \(<listen_host>0.0.0.0.*\) -->|\1|' /etc/clickhouse-server/config.xml
    sed -i 's|<ip>::1<|<ip>::/0<|' /etc/clickhouse-server/users.xml; sync
    exec runuser -u clickhouse -- clickhouse-server --config=/etc/clickhouse-server/config.xml
clients:
  - start: 5 s
    command: |
      set -e
      sql() { curl -sS --fail-with-body n1:8123 -d "$1"; }
      sql 'create table t (c String) engine MergeTree order by c'; sql "insert into t values ('green')"
      sql 'select * from t' | grep green; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      sql 'select * from t' | grep green
