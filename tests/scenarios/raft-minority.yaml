# Two of five nodes are down for most of the run. Raft needs only a majority
# (section 5.3: "a minority of slow servers need not impact overall system
# performance"), so operations continue as before, also when the log is compacted
# and the followers that are down need a snapshot later.

title: Two of five Raft nodes are down
duration: "12 s"

nodes:
  count: 5
  program: raft-kv
  config:
    snapshot_threshold: {choose: ["50", "8192"]}
    snapshot_trailing: {choose: ["0", "100"]}

network:
  links: "delay 2ms 1ms"
  stream: {datagrams: false}

clients:
  - count: 3
    rate: "20/s"
    mix: {read: 40, write: 50, cas: 10}
    timeout: "1 s"

faults:
  timed:
    - {at: "3 s", kind: crash, nodes: minority, for: "7 s"}

expect:
  duties: true
  elections: "1.."
  availability: "60%"
