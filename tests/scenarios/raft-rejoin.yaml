# Nodes that come back must catch up. For six seconds there are partitions,
# crashes and lost packets, then no more faults. Three seconds after the last
# fault, every running node must have applied what the others had committed, and
# the leader must answer clients. Raft section 5.3: "the leader retries until
# all followers eventually store all log entries".

title: Five Raft nodes come back and catch up
duration: "13 s"

nodes:
  count: 5
  program: raft-kv
  clock: {offset: "100 ms", drift: "200 ppm"}
  config:
    batch_max_entries: {choose: ["1", "4", "64"]}
    inflight_max: {choose: ["2", "16", "64"]}
    snapshot_threshold: {choose: ["30", "100", "8192"]}
    snapshot_trailing: {choose: ["0", "10", "100"]}
    pre_vote: {choose: ["on", "on", "off"]}
    check_quorum: {choose: ["on", "on", "off"]}

network:
  links: "delay 2ms 1ms 25% distribution pareto loss 0.5% duplicate 0.2% reorder 1% 25%"
  stream: {datagrams: false, retry: "100 ms", reset: "2 s"}

disk:
  sync: "0.5..3 ms"
  jitter: "1 ms"

# They stop before the end, so no new entry reminds the leader of what a follower
# lacks.
clients:
  - count: 4
    rate: "25/s"
    keys: 6
    mix: {read: 40, write: 35, cas: 20, append: 5}
    timeout: "1 s"
    stop: "9900 ms"
  # In some runs entries and snapshots don't fit into a datagram.
  - {rate: "3/s", keys: 3, value_size: {choose: ["16 B", "16 B", "80 KiB"]}, stop: "9900 ms"}

faults:
  start: "500 ms"
  stop: "6 s"
  overlap: 4
  budget: quorum
  random:
    - {kind: crash, every: "2 s", nodes: one, for: "100..1000 ms"}
    - {kind: kill, every: "3 s", nodes: leader, for: "50..800 ms"}
    - {kind: pause, every: "3 s", nodes: one, for: "200..1000 ms"}
    - {kind: partition, every: "2 s", nodes: minority, for: "0.3..1 s"}
    - {kind: partition, every: "2 s", nodes: leader, for: "0.3..1 s"}
    - {kind: partition-bridge, every: "5 s", nodes: one, for: "0.5..1 s"}
    - {kind: clog, every: "5 s", nodes: leader, for: "0.5..1 s"}
    - {kind: link, every: "4 s", nodes: one, to: all, netem: "loss 30%", for: "0.3..1 s"}

expect:
  duties: true
  elections: "1.."
  recovery_within: "3 s"
  caught_up_within: "3 s"
