# Needs: memcached socat
title: Memcached is empty after a power loss, and works again
duration: 80 s
nodes:
  count: 1
  user: root
  command: |
    set -e
    sed -i 's/^-l 127.0.0.1/-l 0.0.0.0/' /etc/memcached.conf
    exec /usr/share/memcached/scripts/systemd-memcached-wrapper /etc/memcached.conf
clients:
  - start: 5 s
    command: |
      set -e
      add() { printf 'add a 0 0 1\r\n%s\r\nget a\r\n' $1 | socat - TCP:n1:11211; }
      add x | grep ^x; add y | grep ^x
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      add z | grep ^z
