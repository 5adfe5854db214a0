# New settings name a larger window, but a running node keeps its own. So the leader
# rightly refuses requests on top of the backlog of its last life.
duration: 3 s
nodes:
  count: 3
  program: raft-kv
  config: {batch_max_entries: 1, inflight_max: 1, pre_vote: off, check_quorum: off}
network: {links: delay 20ms 2ms, stream: {datagrams: false}}
clients: [{count: 2, rate: 60/s, keys: 2000, mix: {write: 1}, timeout: 500 ms}]
faults:
  timed:
    - {at: 1 ms, kind: config, nodes: [n2, n3], config: {election_timeout: 3..4 s}}
    - {at: 1 s, kind: kill, nodes: n1, for: 1 ms}
    - {at: 1100 ms, kind: config, nodes: n1, config: {inflight_max: 256}}
expect:
  duties: true
  may_idle: [faults.timed.2]
  # Fact 29 is kv-busy.
  script: on("sometimes", function(seen) if seen.fact == 29 then count("reached") end end)
  criteria: [reached >= 1]
