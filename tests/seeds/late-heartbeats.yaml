# Copies of a leader's heartbeats arrive for seconds after its end. That time counts as time with
# a leader, so the next leader may take even living members for offline.
duration: "12 s"
nodes: {count: 3, program: cluster, config: {member_heartbeat: "200 ms", offline_after: "2 s"}}
network: {links: "delay 1ms", stream: {datagrams: false}}
faults:
  timed:
    - {at: "2 s", kind: link, nodes: leader, netem: "delay +3s reorder 100% duplicate 100%", for: "3 s"}
    - {at: "5 s", kind: crash, nodes: leader}
expect:
  safety: true
  criteria: [failover_max_ns >= 2 s, members_offline >= 2]
