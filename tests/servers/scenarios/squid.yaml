# Needs: squid curl python3
title: Squid caches a page, and starts again after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    printf 'http_access allow localnet\ncache_dir aufs /var/spool/squid 100 2 2\n' >/etc/squid/conf.d/test.conf
    echo green >page; touch -d 2001-01-01 page; python3 -m http.server &
    squid --foreground -z
    exec squid --foreground -sYC
clients:
  - start: 5 s
    command: |
      set -e
      check() { curl -fsS -x n1:3128 n1:8000/page | grep green; curl -isS -x n1:3128 n1:8000/page | grep HIT; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
