# The leader is killed just after it has acknowledged a task. Another node leads a higher term,
# still has the task, and serves clients.

title: A new leader takes over
duration: "5 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    election_timeout: "150..300 ms"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      ready
      submit kept --delay 1h true
      kill leader
      within 1s elected
      check kept state=waiting
      submit fresh true
      await fresh completed
      agree all

expect:
  safety: true
