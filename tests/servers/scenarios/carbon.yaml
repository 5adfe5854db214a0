# Needs: graphite-carbon socat
title: Graphite's Carbon keeps a point through a power loss
duration: 110 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    carbon-cache --config=/etc/carbon/carbon.conf --pidfile=/var/run/carbon-cache.pid --logdir=/var/log/carbon/ start
    exec socat TCP-LISTEN:7000,fork,reuseaddr 'SYSTEM:find /var/lib/graphite/whisper/test -type f | xargs -n1 whisper-fetch'
clients:
  - start: 5 s
    command: |
      set -e
      put() { echo "test.$1 $2 $(date +%s)" | socat -u - TCP:n1:2003; sleep 45; }
      has() { socat -u TCP:n1:7000 - | grep -F $1; }
      put a 47.5; has 47.5
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      put b 11.5; has 47.5; has 11.5
