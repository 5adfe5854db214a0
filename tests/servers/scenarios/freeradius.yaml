# Needs: freeradius freeradius-utils
title: FreeRADIUS checks passwords before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: freerad
  share: [/etc/freeradius, /etc/ssl/private/ssl-cert-snakeoil.key]
  command: |
    set -e
    cd /etc/freeradius/3.0
    printf 'client all {\nipaddr = 10.0.0.0/16\nsecret = shared\n}\n' >clients.conf
    echo 'ann Cleartext-Password := "secret"' >users
    exec freeradius -f -lstdout
clients:
  - start: 5 s
    command: |
      set -e
      radtest ann secret n1 0 shared | grep "Received Access-Accept"
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      radtest ann secret n1 0 shared | grep "Received Access-Accept"
      radtest ann wrong n1 0 shared | grep "Received Access-Reject"
