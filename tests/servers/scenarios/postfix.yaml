# Needs: postfix curl socat
title: Postfix delivers mail before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    postconf -e myhostname=n1.test mydestination=n1.test
    /usr/lib/postfix/configure-instance.sh -
    postmulti -i - -p start
    sync; exec socat TCP-LISTEN:7000,fork,reuseaddr 'EXEC:cat /var/mail/node'
clients:
  - start: 10 s
    command: |
      set -e
      send() { echo "Subject: $1" | curl -sS smtp://n1 --mail-from a@b.test --mail-rcpt node@n1.test --crlf -T -; sleep 2; }
      subjects() { socat -u TCP:n1:7000 - | sed -n 's/^Subject: //p' | uniq | xargs; }
      send green; test "$(subjects)" = green
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 11
      send blue; test "$(subjects)" = 'green blue'
