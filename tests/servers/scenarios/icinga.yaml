# Needs: icinga2 curl
title: Icinga keeps a new host through a power loss
duration: 100 s
nodes:
  count: 1
  user: root
  share: [/etc/icinga2, /var/lib/icinga2]
  command: |
    set -e
    /usr/lib/icinga2/prepare-dirs /usr/lib/icinga2/icinga2
    if [ ! -e /etc/icinga2/conf.d/ann.conf ]; then
      icinga2 api setup
      echo 'object ApiUser "ann" { password = "secret"; permissions = ["*"] }' >/etc/icinga2/conf.d/ann.conf; sync
    fi
    exec icinga2 daemon
clients:
  - start: 12 s
    command: |
      set -e
      ask() { curl -kfsS -u ann:secret -H Accept:application/json https://n1:5665/v1/objects/hosts/a "$@"; }
      ask -X PUT -d '{"attrs":{"check_command":"dummy","notes":"green"}}'; ask | grep -o green; sleep 45
      seedbed-fault 'kind: crash, nodes: n1, for: 1 s'; sleep 13
      ask | grep -o green
