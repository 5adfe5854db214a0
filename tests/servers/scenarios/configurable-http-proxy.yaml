# Needs: node-configurable-http-proxy curl python3
title: JupyterHub's proxy takes a route before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: node
  command: |
    set -e
    echo green >page; python3 -m http.server 9000 &
    NODE_PATH=/usr/share/nodejs exec configurable-http-proxy --api-ip 0.0.0.0
clients:
  - start: 5 s
    command: |
      set -e
      check() { curl -fsS n1:8001/api/routes/ -d '{"target":"http://127.0.0.1:9000"}'; curl -fsS n1:8000/page | grep green; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
