# Reads that need no entry in the log, with everything that could make them
# stale: leaders that are paused, cut off or replaced, clocks that drift and
# jump, answers that arrive late or twice, and restarts. Every seed draws how
# reads are made linearizable.

title: Linearizable reads without log entries
duration: "10 s"

nodes:
  count: {choose: [3, 5]}
  program: raft-kv
  clock: {offset: "100 ms", drift: "1000 ppm"}
  config:
    reads: {choose: ["lease", "lease", "index", "log"]}
    follower_reads: {choose: ["on", "off"]}
    snapshot_threshold: {choose: ["50", "8192"]}
    pre_vote: {choose: ["on", "on", "off"]}

network:
  links: "delay 2ms 1ms 25% distribution pareto loss 1% duplicate 2% reorder 2% 25%"
  stream: {datagrams: false, retry: "100 ms", reset: "2 s"}

disk:
  sync: "0.2..3 ms"
  jitter: "1 ms"

clients:
  - {count: 2, rate: "40/s", keys: 4, mix: {write: 80, cas: 20}, timeout: "500 ms"}
  - {count: 4, rate: "60/s", keys: 4, mix: {read: 100}, timeout: "500 ms"}

faults:
  start: "1 s"
  stop: "8 s"
  overlap: 4
  budget: quorum
  random:
    - {kind: pause, every: "1 s", nodes: leader, for: "100..900 ms"}
    - {kind: pause, every: "3 s", nodes: one, for: "50..500 ms"}
    - {kind: partition, every: "3 s", nodes: leader, for: "0.3..1 s"}
    - {kind: partition-one-way, every: "4 s", nodes: leader, to: followers, for: "0.3..1 s"}
    - {kind: clog, every: "3 s", nodes: one, for: "100..800 ms"}
    - {kind: link, every: "4 s", nodes: one, to: all, netem: "delay +40ms 30ms duplicate 20%", for: "0.5..2 s"}
    - {kind: kill, every: "3 s", nodes: one, for: "10..500 ms"}
    - {kind: clock-step, every: "3 s", nodes: one, amount: "-2..2 s"}
    - {kind: clock-drift, every: "3 s", nodes: one, amount: "-20000..20000 ppm", for: "1..3 s"}

expect:
  duties: true
  safety: true
  elections: "1.."
