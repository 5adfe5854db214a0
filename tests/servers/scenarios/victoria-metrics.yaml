# Needs: victoria-metrics curl
title: VictoriaMetrics keeps a point through a power loss
duration: 80 s
nodes:
  count: 1
  user: _victoria-metrics
  command: |
    exec victoria-metrics -storageDataPath=/var/lib/victoria-metrics
clients:
  - start: 5 s
    command: |
      set -e
      curl -fsS n1:8428/api/v1/import/prometheus -d 'light 47.5'; sleep 45
      check() { curl -fsS n1:8428/api/v1/export -d 'match[]=light' | grep -F 47.5; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
