# Node 3 is killed just after it has joined, so its request to join is its last heartbeat. It is
# offline 15 to 20 s later, with exactly one event.

title: A silent node is offline after 15 s
duration: "20 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    founders: "2"
    approval: "auto"
    role-n3: "worker"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      kill 3
      ready
      start 3
      next 3 joined
      kill 3
      next 3 offline after=15..20s
      check 3 status=active offline=yes
      sleep 1500ms
      quiet 1
      quiet 2
      quiet 3
      agree 1,2

expect:
  safety: true
