# Needs: bind9 bind9-dnsutils
title: BIND keeps a dynamic update through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    if [ ! -e /var/lib/bind/zone ]; then
      printf '$TTL 60\n@ SOA ns root 1 60 60 600 60\n@ NS ns\nns A 10.0.0.1\n' >/var/lib/bind/zone
      echo 'zone "test" { type primary; file "/var/lib/bind/zone"; allow-update { any; }; };' >>/etc/bind/named.conf.local
      sync
    fi
    exec named -f -u bind
clients:
  - start: 5 s
    command: |
      set -e
      printf 'server n1\nupdate add a.test 60 TXT green\nsend\n' | nsupdate
      dig +short @n1 a.test TXT | grep green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      dig +short +tcp @n1 a.test TXT | grep green
