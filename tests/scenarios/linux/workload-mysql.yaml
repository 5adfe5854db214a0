title: Transactions of MariaDB are serializable under all faults
duration: 90 s
nodes:
  count: 1
  variables: {OPTIONS: ""}
  texts:
    init.sql: |
      CREATE DATABASE IF NOT EXISTS shop;
      GRANT ALL ON shop.* TO app IDENTIFIED BY 'secret';
  command: |
    set -- --no-defaults --datadir=$PWD/db --innodb-log-file-size=4M --innodb-buffer-pool-size=16M
    [ -e db ] || { mariadb-install-db "$@" --skip-test-db >/dev/null && sync; }
    exec /usr/sbin/mariadbd "$@" --socket=/tmp/socket --skip-name-resolve --init-file=$PWD/init.sql $OPTIONS
  restart: 1 s
  log: {ready: ready for connections}
network: {links: delay 1ms 500us}
clients:
  - count: 4
    after_ready: true
    workload: appends
    config: {driver: mysql, user: app, password: secret, database: shop, isolation: serializable}
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
