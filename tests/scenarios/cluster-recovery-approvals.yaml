# Nodes 3 and 4 ask to join a cluster of two, and are killed so that they cannot ask again. Their
# requests survive a power loss of both members. Node 3 then joins, so that another node can take
# over when the leader is killed. The new leader approves node 4.

title: A request to join survives restarts and leaders
duration: "8 s"

nodes:
  count: 4
  program: cluster
  config:
    hash_states: "on"
    founders: "2"
    approval: "manual"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      kill 3,4
      ready
      start 3,4
      next 3 pending
      next 4 pending
      kill 3,4

      crash 1,2
      start 1,2
      elected
      check 3 status=pending
      check 4 status=pending

      approve 3
      start 3
      await 3 voter
      kill leader
      elected
      check 4 status=pending
      approve 4
      next 4 joined
      start all
      agree all

expect:
  safety: true
