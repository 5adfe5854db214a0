# Node 3 joins before node 2. After each join, all members have the same list, in the order of
# their numbers and with the same status.

title: Every node lists a new member
duration: "4 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    founders: "1"
    approval: "auto"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      kill 2,3
      ready
      check cluster members=1

      start 3
      next 3 joined
      check cluster members=1,3
      agree 1,3

      start 2
      next 2 joined
      check cluster members=1,2,3
      check 2 status=active offline=no
      check 3 status=active offline=no
      within 1s agree all

expect:
  safety: true
