# Node 3 joins, is drained and resumed. Node 1 misses the last changes and applies them later.
# The states of all nodes are compared after every entry.

title: All nodes have the same members at each index
duration: "5 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    founders: "2"
    approval: "auto"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      kill 3
      ready
      start 3
      next 3 joined
      next 3 voter
      drain 3
      check 3 status=active draining=yes
      within 200ms agree all
      sleep 200ms

      kill 1
      resume 3
      drain 2
      start 1
      check 2 draining=yes
      check 3 draining=no
      check cluster members=1,2,3
      agree all

expect:
  safety: true
