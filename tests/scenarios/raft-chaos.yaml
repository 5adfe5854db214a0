# All kinds of faults at once, for sweeps over thousands of seeds: partitions of
# all shapes, crashes that leave torn writes, kills, pauses, clocks that drift
# and jump, slow disks, and packets that are lost, duplicated, corrupted and
# reordered. The quorum budget keeps a majority of the nodes running, but the
# network may still split it.

title: Five Raft nodes with faults of all kinds
duration: {lan: "12 s", wan: "15 s"}

nodes:
  count: 5
  program: raft-kv
  clock: {offset: "100 ms", drift: "200 ppm"}
  service_time: "5..20 us"
  # Every seed draws its own settings. With small batches, logs differ for
  # longer. Small segments and thresholds test compaction and the installation
  # of snapshots.
  config:
    batch_max_entries: {choose: ["1", "2", "64"]}
    # On a WAN, a small window carries too few entries for any timely answer.
    inflight_max: {choose: [{lan: "1", wan: "16"}, {lan: "4", wan: "32"}, "64"]}
    snapshot_threshold: {choose: ["50", "300", "8192"]}
    snapshot_trailing: {choose: ["8", "100"]}
    segment_size: {choose: ["4 KiB", "1 MiB"]}
    pre_vote: {choose: ["on", "on", "off"]}
    # One entry per message and one message per round trip is less than the
    # clients ask for. A leader that accepted more than this would answer no
    # client in time.
    pending_max_bytes: "1 KiB"

network:
  links: "delay 2ms 1ms 25% distribution pareto loss 0.5% duplicate 0.5% corrupt 0.1% reorder 2% 25%"
  checksums: false  # damage reaches the nodes
  stream: {datagrams: false, retry: "100 ms", reset: "2 s"}

disk:
  sync: "0.5..3 ms"
  jitter: "1 ms"

clients:
  - count: 4
    rate: "25/s"
    keys: 6
    mix: {read: 40, write: 35, cas: 20, append: 5}
    timeout: "1 s"

faults:
  start: "1 s"
  stop: "9 s"
  overlap: 6
  budget: quorum
  random:
    - {kind: crash, every: "2 s", nodes: one, for: "100..1500 ms"}
    - {kind: crash, every: "4 s", nodes: leader, for: "100..1000 ms"}
    - {kind: kill, every: "4 s", nodes: one, for: "50..800 ms"}
    - {kind: pause, every: "3 s", nodes: one, for: "50..1200 ms"}
    - {kind: slow, every: "6 s", nodes: one, amount: "1..5 ms", for: "0.5..2 s"}
    - {kind: partition, every: "4 s", nodes: minority, for: "0.3..2 s"}
    - {kind: partition, every: "5 s", nodes: leader, for: "0.3..1.5 s"}
    - {kind: partition-one-way, every: "6 s", nodes: leader, to: followers, for: "0.3..1.5 s"}
    - {kind: partition-bridge, every: "8 s", nodes: one, for: "0.5..2 s"}
    - {kind: partition-ring, every: "8 s", for: "0.5..2 s"}
    - {kind: flap, every: "8 s", nodes: one, period: "300 ms", for: "0.5..2 s"}
    - {kind: clog, every: "6 s", nodes: one, for: "100..800 ms"}
    - {kind: clog-swizzle, every: "10 s", for: "0.5..1.5 s"}
    - {kind: link, every: "5 s", nodes: one, to: all, netem: "loss 20% duplicate 10% reorder 20%", for: "0.5..2 s"}
    - {kind: link, every: "8 s", nodes: leader, to: all, netem: "delay +60ms 30ms", for: "0.5..2 s"}
    - {kind: clock-step, every: "4 s", nodes: one, amount: "-500..500 ms"}
    - {kind: clock-drift, every: "6 s", nodes: one, amount: "-2000..2000 ppm", for: "1..3 s"}
    - {kind: disk-slow, every: "4 s", nodes: one, amount: "1..30 ms", for: "0.3..2 s"}

# After the last fault all nodes are healed, and the cluster must work again.
# An election takes 0.3 s, or longer if votes split. A follower that was away
# needs one round trip for each missing entry if messages are small. The
# scenario raft-liveness heals only some of the nodes; here a slow leader among
# the others could stay for any time.
expect:
  safety: true
  elections: "1.."
  liveness: {within: {lan: "2.5 s", wan: "5.5 s"}, core: all}
