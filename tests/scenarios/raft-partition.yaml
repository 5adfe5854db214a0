# A partition, a crash and a restart: a tour of Seedbed in 20 seconds.
#
# Five Raft nodes run a key-value store for three clients. At 5 s a partition
# cuts off the leader and one follower. These two can no longer commit; the
# other three elect a new leader and continue. At 10 s the partition heals. At
# 13 s one node loses power; two seconds later it restarts with what its disk
# has kept.
#
#     seedbed run tests/scenarios/raft-partition.yaml --seed 1
#
# All keys are optional. `seedbed list keys` explains them and shows their
# defaults. Times, sizes and rates need a unit.

title: A partition, a crash and a restart
duration: "20 s"

nodes:
  count: 5
  program: raft-kv
  clock:
    offset: "20 ms"       # each node's wall clock is ahead by 0 to 20 ms
    drift: "20 ppm"       # each node's clocks run fast or slow by up to 20 ppm

network:
  # In the words of tc-netem(8). A packet takes about 1 to 5 ms, and one in 500
  # is lost.
  links: "delay 3ms 2ms 25% loss 0.2%"
  stream: {datagrams: false}

disk:
  sync: "1..2 ms"         # the seed chooses a value from this range
  jitter: "500 us"

clients:
  - count: 3
    rate: "20/s"          # of each client, even if earlier operations are open
    keys: 8
    mix: {read: 50, write: 35, cas: 15}
    timeout: "1 s"

faults:
  timed:
    - {at: "5 s", kind: partition, groups: [[leader, one], rest], for: "5 s"}
    - {at: "13 s", kind: crash, nodes: one, for: "2 s"}

expect:
  safety: true            # the protocol's invariants, after every event
  elections: "2.."        # the first leader, and the one after the partition
  operations: 300
  leader_within: "2 s"
  recovery_within: "3 s"
  criteria:
    - availability >= 80% eventually within 5 s of heal
    - stable within 5 s of heal
    - converged within 3 s of heal
    - leaders-per-term <= 1
