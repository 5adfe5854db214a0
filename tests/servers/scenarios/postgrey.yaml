# Needs: postgrey socat
title: Postgrey remembers a sender through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    exec postgrey --inet=0.0.0.0:10023 --delay=10
clients:
  - start: 5 s
    command: |
      set -e
      ask() { { printf '%s\n' request=smtpd_access_policy client_address=10.0.9.9 client_name=b.test sender=$1@b.test recipient=c@n1.test ''; sleep 1; } | socat - TCP:n1:10023; }
      ask ann | grep DEFER; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      ask ann | grep PREPEND; ask bob | grep DEFER
