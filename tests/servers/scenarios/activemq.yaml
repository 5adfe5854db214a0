# Needs: activemq socat
title: ActiveMQ keeps a persistent message through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    ln -sfn ../instances-available/main /etc/activemq/instances-enabled/main
    sed -i 's|tcp://127.0.0.1:61616|stomp://0.0.0.0:61613|' /etc/activemq/instances-available/main/activemq.xml
    /etc/init.d/activemq start; sync; sleep infinity
clients:
  - start: 20 s
    command: |
      set -e
      stomp() { { printf "CONNECT\n\n\0$1\0"; sleep 2; } | socat - TCP:n1:61613; }
      stomp 'SEND\ndestination:/queue/a\npersistent:true\nreceipt:1\n\ngreen' | grep -a RECEIPT
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 21
      stomp 'SUBSCRIBE\ndestination:/queue/a\n\n' | grep -a green
