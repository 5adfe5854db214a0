# Needs: pdns-server pdns-backend-sqlite3 sqlite3 bind9-dnsutils
title: PowerDNS keeps a dynamic update through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/powerdns]
  command: |
    set -e
    db=/var/lib/powerdns/pdns.sqlite3
    if [ ! -e $db ]; then
      printf '%s\n' launch=gsqlite3 gsqlite3-database=$db dnsupdate=yes allow-dnsupdate-from=10.0.0.0/16 >/etc/powerdns/pdns.d/test.conf
      sqlite3 $db </usr/share/pdns-backend-sqlite3/schema/schema.sqlite3.sql
      pdnsutil create-zone test ns.test; chown -R pdns /var/lib/powerdns; sync
    fi
    install -d -o pdns /run/pdns
    exec setpriv --reuid pdns --regid pdns --init-groups --inh-caps +net_bind_service --ambient-caps +net_bind_service \
      pdns_server --guardian=no --daemon=no --disable-syslog --write-pid=no --socket-dir=/run/pdns
clients:
  - start: 5 s
    command: |
      set -e
      printf 'server n1\nzone test\nupdate add a.test 60 TXT green\nsend\n' | nsupdate
      dig +short @n1 a.test TXT | grep green; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      dig +short +tcp @n1 a.test TXT | grep green
