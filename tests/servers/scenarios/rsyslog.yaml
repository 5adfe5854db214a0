# Needs: rsyslog socat
title: rsyslog keeps messages through a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    echo 'module(load="imtcp") input(type="imtcp" port="514")' >/etc/rsyslog.d/test.conf
    socat TCP-LISTEN:7000,fork,reuseaddr 'EXEC:cat /var/log/syslog' &
    exec rsyslogd -n -iNONE
clients:
  - start: 5 s
    command: |
      set -e
      has() { socat -u TCP:n1:7000 - | grep -a $1; }
      logger -T -n n1 -P 514 green; sleep 45; has green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      logger -T -n n1 -P 514 blue; sleep 1; has green; has blue
