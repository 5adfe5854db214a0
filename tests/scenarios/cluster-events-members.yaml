# Node 3 joins, goes offline and returns. Then the leader changes, and node 3 leaves. Each of
# three subscribers gets each event exactly once.

title: Every subscriber hears of each change once
duration: "11 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    founders: "2"
    approval: "auto"
    member_heartbeat: "500 ms"
    offline_after: "5 s"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    config: {subscribers: "3"}
    input: |
      kill 3
      ready
      start 3
      next 3 joined
      next 3 voter

      kill 3
      next 3 offline
      start 3
      next 3 online
      ready

      kill leader
      elected
      start all
      ready

      remove 3
      next 3 leaving
      next 3 removed
      sleep 500ms
      quiet 3

expect:
  safety: true
