duration: "3 s"
nodes: {count: 3, config: {heartbeat: "10 ms", check_quorum: off}}
clients: [{think: "1 ms", value_size: "70 KiB"}]
faults: {timed: [{at: "400 ms", kind: kill, nodes: followers}]}
