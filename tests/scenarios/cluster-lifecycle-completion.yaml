# A task is queued, assigned, running and completed, with nothing in between. The cluster keeps
# its exit code and its output.

title: A task runs to completion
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
    input: |
      ready
      submit greet sh -c 'echo hello; sleep 0.2; echo careful >&2; echo world'
      next greet submitted state=queued
      next greet assigned state=assigned attempt=1
      next greet started state=running attempt=1
      within 2s next greet completed exit=0 after=200ms..2s
      check greet state=completed attempt=1 exit=0 stdout=hello|world stderr=careful
      quiet greet

expect:
  safety: true
