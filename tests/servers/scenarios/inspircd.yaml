# Needs: inspircd socat
title: InspIRCd passes a message before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: irc
  share: [/etc/inspircd]
  command: |
    set -e
    sed -i 's/bind address="127.0.0.1"/bind address=""/' /etc/inspircd/inspircd.conf
    exec inspircd --nofork --nopid
clients:
  - start: 5 s
    command: |
      set -e
      check() { { printf 'NICK ann\r\nUSER ann 0 * :Ann\r\n'; sleep 15; printf 'PRIVMSG ann :green\r\n'; sleep 1; } | socat - TCP:n1:6667 | grep 'PRIVMSG.*green'; }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
