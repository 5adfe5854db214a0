# The only voter stands still for 20 s and then goes on as the leader. Later it is down for
# 20 s. The workers had no leader to send heartbeats to, so they must not be offline. At last
# one of them really fails.

title: No member is offline because the leader was away
duration: "80 s"

nodes:
  count: 3
  program: cluster
  config: {founders: "1", approval: auto, role-n2-n3: worker, snapshot_threshold: "20"}

network:
  links: "delay 2ms 1ms loss 1%"
  stream: {datagrams: false}

clients:
  - {program: cluster-events, think: "1 s"}

faults:
  timed:
    - {at: "7 s", kind: pause, nodes: n1, for: "20 s"}
    - {at: "33 s", kind: crash, nodes: n1, for: "20 s"}
    - {at: "60 s", kind: crash, nodes: n3}

expect:
  safety: true
  criteria:
    - members-joined >= 3
    - members-offline <= 1
    - member-silence.min >= 15 s
    - member-silence.max <= 15100 ms
    - member-events-processed >= 2
