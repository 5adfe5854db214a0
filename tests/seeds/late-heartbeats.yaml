# Copies of a leader's heartbeats arrive for seconds after its end.
duration: "12 s"
nodes: {count: 3, program: cluster, config: {member_heartbeat: "200 ms", offline_after: "2 s"}}
network: {links: "delay 1ms"}
faults:
  timed:
    - {at: "2 s", kind: link, nodes: leader, netem: "delay +2s 2s reorder 100% duplicate 100%", for: "3 s"}
    - {at: "5 s", kind: crash, nodes: leader}
expect: {safety: true}
