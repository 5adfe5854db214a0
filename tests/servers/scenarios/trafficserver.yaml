# Needs: trafficserver curl python3
title: Traffic Server passes requests before and after a power loss
duration: 30 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    echo 'map / http://127.0.0.1:8000/' >/etc/trafficserver/remap.config
    echo green >page; python3 -m http.server &
    exec traffic_manager
clients:
  - start: 10 s
    command: |
      set -e
      curl -fsS n1:8080/page | grep green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 11
      curl -fsS n1:8080/page | grep green
