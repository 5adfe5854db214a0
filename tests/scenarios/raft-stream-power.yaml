# A large entry has reached the machines of four followers, but not their slow disks,
# when they lose power. Nothing follows on the streams, so no reset tells the leader.

title: Nine Raft nodes, of which four lose a large entry
duration: "5 s"
nodes: {count: 9}
clients: [{think: "10 s", start: "1 s", mix: {write: 1}, value_size: "70 KiB"}]
faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: [n6, n7, n8, n9], for: "700 ms"}
    - {at: "900 ms", kind: disk-slow, nodes: [n6, n7, n8, n9], amount: "2 s", for: "400 ms"}
    - {at: "1300 ms", kind: crash, nodes: [n6, n7, n8, n9], for: "10 ms"}
expect: {caught_up_within: "3 s"}
