# Needs: munin-node socat procps
title: Munin's node reports values before and after a power loss
duration: 80 s
nodes:
  count: 1
  user: root
  share: [/etc/munin]
  command: |
    set -e
    echo 'allow ^10\..*' >>/etc/munin/munin-node.conf; sync
    install -o munin -g munin -d /run/munin; exec munin-node --foreground
clients:
  - start: 5 s
    command: |
      set -e
      check() {
        for plugin in cpu df entropy forks interrupts load memory open_files open_inodes processes swap threads uptime; do
          echo $plugin; printf 'fetch %s\nquit\n' $plugin | socat -t 5 - TCP:n1:4949 | grep '\.value  *[0-9]'
        done
      }
      check
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 6
      check
