# Needs: unbound dns-root-data bind9-dnsutils
title: Unbound answers before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    printf 'server:\ninterface: 0.0.0.0\naccess-control: 10.0.0.0/16 allow\nlocal-data: "a.test TXT green"\n' >/etc/unbound/unbound.conf.d/test.conf
    /usr/libexec/unbound-helper root_trust_anchor_update; sync
    exec unbound -d -p
clients:
  - start: 5 s
    command: |
      set -e
      dig +short @n1 a.test TXT | grep green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      dig +short +tcp @n1 a.test TXT | grep green
