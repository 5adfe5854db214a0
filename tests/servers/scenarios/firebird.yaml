# Needs: firebird3.0-server firebird3.0-utils
title: Firebird keeps a row through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/var/lib/firebird]
  command: |
    set -e
    install -d -o firebird -g firebird /run/firebird3.0
    if [ ! -e ready ]; then
      sed -i /^RemoteBindAddress/d /etc/firebird/3.0/firebird.conf
      echo "create or alter user sysdba password 'secret';" | runuser -u firebird -- isql-fb -b -user sysdba security.db
      touch ready; sync
    fi
    runuser -u firebird -- fbguard -daemon -forever; sleep infinity
clients:
  - start: 5 s
    command: |
      set -e
      export ISC_USER=sysdba ISC_PASSWORD=secret; db=n1:/var/lib/firebird/3.0/data/test.fdb
      echo "create database '$db'; create table t (c char(9)); insert into t values ('green'); commit;" | isql-fb -b -q
      check() { echo 'select * from t;' | isql-fb -b $db | grep green; }
      check; sleep 45 # CREATE DATABASE does not sync its pages.
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
