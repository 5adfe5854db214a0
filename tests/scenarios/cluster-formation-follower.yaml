# Node 3 starts when the log already has a completed task. It joins, applies the same entries as
# the others from the first one on, and then votes.

title: A follower joins a running cluster
duration: "3 s"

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
      submit early echo hello
      await early completed
      check cluster voters=1,2

      start 3
      next 3 joined
      next 3 voter
      check cluster voters=1,2,3
      within 1s agree all

expect:
  safety: true
