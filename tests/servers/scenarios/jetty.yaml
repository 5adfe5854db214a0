# Needs: jetty9 curl
title: Jetty serves its start page before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: jetty
  share: [/var/lib/jetty9]
  command: |
    set -e
    export JETTY_HOME=/usr/share/jetty9/ JETTY_STATE=/var/lib/jetty9/jetty.state
    cd $JETTY_HOME; exec bin/jetty.sh run
clients:
  - start: 15 s
    command: |
      set -e
      curl -fsS n1:8080 | grep -i 'welcome to jetty'
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 16
      curl -fsS n1:8080 | grep -i 'welcome to jetty'
