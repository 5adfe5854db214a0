# While a node is cut off, another one becomes leader. It does not know what the node has,
# and first sends what does not fit. When the node refuses that, the leader has to send
# what fits at once, and not only with the next heartbeat, which is far away here.

title: Three Raft nodes that may not wait for heartbeats
duration: "3 s"

nodes:
  count: 3
  program: raft-kv
  config:
    heartbeat: "150 ms"
    election_timeout: "400..600 ms"

network:
  links: "delay 1ms"

disk:
  jitter: "0"

clients:
  - {count: 3, rate: "40/s", keys: 20, timeout: "300 ms", start: "700 ms", mix: {write: 1}}

faults:
  timed:
    # So n3 follows, whoever of the others leads.
    - {at: "1 ms", kind: partition, nodes: n3, for: "700 ms"}
    - {at: "1 s", kind: partition, nodes: n3, for: "1500 ms"}
    - {at: "1200 ms", kind: kill, nodes: leader, for: "100 ms"}

expect:
  duties: true
  elections: "1.."
  criteria:
    - converged within 185 ms of heal
