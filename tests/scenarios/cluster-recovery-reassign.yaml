# Node 3 is paused while it runs a task. Another node gets a new attempt with a higher token.
# Node 3 then returns with a successful result, which is refused.

title: The task of a failed node runs elsewhere
duration: "14 s"

nodes:
  count: 3
  program: cluster
  config:
    hash_states: "on"
    founders: "2"
    approval: "auto"
    role-n3: "worker"
    member_heartbeat: "500 ms"
    offline_after: "5 s"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      until 3 status=active
      ready
      submit job --prefer n3 --exclude n2 sh -c 'echo token $SEEDBED_TOKEN; sleep 4'
      await job started node=3 attempt=1 token=1
      until job stdout="token 1"
      pause 3
      next job retry cause=offline attempt=1
      next job ready
      next job assigned node=1 attempt=2 token=2
      next job started

      start 3
      next job refused node=3 token=1 exit=0 state=running
      next job completed node=1 token=2
      check job state=completed attempt=2 stdout="token 1|token 2"
      quiet job
      agree all

expect:
  safety: true
