# Needs: prometheus-alertmanager
title: Alertmanager takes alerts before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: prometheus
  command: |
    exec prometheus-alertmanager
clients:
  - start: 5 s
    command: |
      set -e
      tool() { amtool --alertmanager.url=http://n1:9093 "$@"; }
      tool alert add green; tool alert query | grep green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      tool alert add blue; tool alert query | grep blue
