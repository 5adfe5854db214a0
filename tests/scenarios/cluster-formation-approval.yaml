# Nodes 4, 5 and 6 ask to join. The first request expires, the second is rejected, and the third
# is approved. A node that waits is not counted in the quorum, and only the leader can approve
# it.

title: Requests to join are approved, rejected or expire
duration: "7 s"

nodes:
  count: 6
  program: cluster
  config:
    hash_states: "on"
    founders: "3"
    approval: "manual"
    approval_timeout: "2 s"

network:
  links: "delay 500us 200us"

clients:
  - program: cluster-steps
    input: |
      kill 4,5,6
      ready
      start 4
      next 4 pending
      redirected approve 4

      # Two nodes go on committing. They would be no majority if node 4 counted.
      kill 4
      pause 3
      next 4 expired after=2..3.5s
      check 4 status=expired raft=none
      refused "has expired" approve 4

      start 3,5
      next 5 pending
      reject 5
      next 5 rejected
      refused "was rejected" approve 5

      start 6
      next 6 pending
      check 6 status=pending raft=none
      approve 6
      next 6 joined
      next 6 voter
      check cluster members=1,2,3,6 voters=1,2,3,6
      quiet 4
      quiet 5
      agree 1,2,3,6

expect:
  safety: true
