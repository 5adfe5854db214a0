# Of two nodes, the follower must have every entry before it is committed, so
# each lost packet delays an operation. The leader has to notice that quickly,
# and without sending much twice.

title: Two Raft nodes that lose packets
duration: "10 s"

nodes:
  count: 2
  program: raft-kv
  config:
    snapshot_threshold: "100"

network:
  links: "delay 2ms 1ms"
  rules:
    - {from: n1, to: n2, netem: "loss 5%"}
    - {from: n2, to: n1, netem: "loss 5%"}
  stream: {datagrams: false}

clients:
  - {count: 4, rate: "30/s", keys: 40, start: "1 s"}

faults:
  timed:
    # What a node writes at its first start is durable before it says anything.
    - {at: "20 ms", kind: crash, nodes: all, for: "20 ms"}

expect:
  duties: true
  elections: "1..1"
  criteria:
    - served-latency.mean <= 20 ms
    - served-latency.p90 <= 45 ms
    - messages_sent <= 4900
    - sent_bytes <= 175 KiB
    - error-rate <= 2%
    - converged
