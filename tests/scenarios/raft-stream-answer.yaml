# The only follower stores a large entry, and its answer is lost. The next heartbeat
# has to ask for the answer again.

title: Two Raft nodes, and a lost answer about a large entry
duration: "3 s"
nodes: {count: 2}
disk: {sync: "40 ms"}
clients: [{think: "10 ms", start: "1 s", keys: 2, mix: {write: 1}, value_size: "70 KiB", timeout: "5 s"}]
faults:
  timed: [{at: "1200 ms", kind: partition-one-way, nodes: followers, to: leader, for: "80 ms"}]
expect: {criteria: [progress within 500 ms of heal]}
