# The follower dies, and the leader has a large entry for it. Its machine refuses each
# stream. The leader must not open a new one with every heartbeat.

title: Two Raft nodes with frequent heartbeats, and a refused stream
duration: "2 s"
nodes: {count: 2, config: {heartbeat: "2 ms", check_quorum: off}}
clients: [{think: "100 ms", start: "700 ms", mix: {write: 1}, value_size: "70 KiB"}]
faults: {timed: [{at: "1 s", kind: kill, nodes: followers}]}
