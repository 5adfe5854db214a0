# Three subscribers get each event of a task once, in the order of the log. The submission is
# committed before it is acknowledged, and the start before the process runs.

title: The events of a task come in causal order
duration: "3 s"

nodes:
  count: 2
  program: cluster
  config:
    hash_states: "on"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    config: {subscribers: "3"}
    input: |
      ready
      submit job --from 1 sleep 0.1
      next job submitted
      next job assigned
      next job started
      next job completed after=100..150ms
      next job delivered
      sleep 500ms
      quiet job
      agree all

expect:
  safety: true
