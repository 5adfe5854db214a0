# While a node is down, a bit flips in one of the few entries of its log. Nothing that was
# written later says how far the log was durable, so only the damaged entry itself can
# tell the node that this was no power loss.

title: Three Raft nodes and a bit that flips at the end of a log
duration: "1200 ms"

nodes:
  count: 3
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["4", "8192"]}
    snapshot_trailing: "0"
    segment_size: {choose: ["1 KiB", "1 MiB"]}

network:
  links: "delay 1ms 500us"

disk:
  sync: "0.5..2 ms"

clients:
  - {rate: "20/s", start: "300 ms", stop: "700 ms", mix: {write: 1}}

faults:
  timed:
    - {at: "800 ms", kind: crash, nodes: n1, for: "200 ms"}
    - {at: "900 ms", kind: disk-bit-flip, nodes: n1, file: raft-log}

expect:
  duties: true
