# Each node runs a task, and a fourth task is just acknowledged, when the leader loses power. All
# four complete. The lost process runs again as a new attempt: a second process for the same
# attempt would fail the run.

title: Tasks survive a change of the leader
duration: "20 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      ready
      submit a --on n1 sleep 2
      submit b --on n2 sleep 2
      submit c --on n3 sleep 2
      await a started
      await b started
      await c started
      submit d true
      crash leader
      elected
      start all

      # Node 1 loses this process, whichever node leads.
      submit e --on n1 sleep 2
      await e started
      crash 1
      start 1
      next e retry cause=restarted
      await e completed exit=0

      await a completed exit=0
      await b completed exit=0
      await c completed exit=0
      await d completed exit=0
      quiet a
      quiet b
      quiet c
      quiet d
      agree all

expect:
  safety: true
