# An upgrade without a pause: each node is stopped in good order and starts again,
# and all get new settings while they run. The clients hardly notice, and no node
# takes so long to stop that it has to be killed.

title: Three Raft nodes that are upgraded one by one
duration: "6 s"

nodes:
  count: 3
  program: raft-kv

network:
  links: "delay 1ms 500us"

clients:
  - {count: 3, rate: "30/s", keys: 8}

faults:
  start: "4 s"
  stop: "5 s"
  budget: quorum
  timed:
    - {at: "1 s", kind: stop, nodes: n1, for: "300 ms"}
    - {at: "2 s", kind: stop, nodes: n2, for: "300 ms"}
    - {at: "3 s", kind: stop, nodes: n3, for: "300 ms"}
    - {at: "3500 ms", kind: config, nodes: all, config: {election_timeout: "100..200 ms", heartbeat: "20 ms", snapshot_threshold: 50}}
  random:
    - {kind: stop, every: "400 ms", nodes: one, for: "20..200 ms"}
    - {kind: config, every: "400 ms", nodes: one, config: {sync_max_in_flight: 4, batch_max_entries: 1}, for: "100..500 ms"}

expect:
  duties: true
  elections: "2.."
  recovery_within: "1 s"
  criteria:
    - late_stops <= 0
    - error-rate <= 2%
    - converged
