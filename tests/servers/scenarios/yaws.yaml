# Needs: yaws curl
title: Yaws compiles and serves a page before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/yaws, /etc/ssl/private/ssl-cert-snakeoil.key]
  command: |
    set -e
    echo '<erl>
    out(_) -> {html, integer_to_list(47 * 11)}.
    </erl>' >/usr/share/yaws/www/a.yaws
    runuser -u yaws -- yaws --conf /etc/yaws/yaws.conf --id debian_yaws --daemon --heart
    sync; sleep infinity
clients:
  - start: 10 s
    command: |
      set -e
      curl -fsS n1:8080/a.yaws | grep 517
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 11
      curl -fsS n1:8080/a.yaws | grep 517
