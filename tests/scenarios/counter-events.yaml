# One client adds to the counter as fast as it can, and others process an event for each
# add, but slowly. So one event follows the other in the log, many wait, and a node that
# was cut off for a moment gets a snapshot in place of those that it has.

title: Three counters with more events than their subscribers can process
duration: "2 s"

nodes:
  count: 3
  program: raft-counter
  config: {heartbeat: "25 ms", snapshot_threshold: "20", snapshot_trailing: "0"}

network:
  links: "delay 1ms 200us"
  stream: {retry: "20 ms", reset: "2 s"}

clients:
  - {program: counter, think: "1 ms", timeout: "300 ms", stop: "1800 ms"}
  - {program: counter-events, think: {choose: ["2 ms", "20 ms"]}, timeout: "300 ms", config: {retry: "50 ms"}}
  - {program: counter-events, think: {choose: ["2 ms", "20 ms"]}, timeout: "300 ms", config: {retry: "50 ms"}}
  - {program: counter-events, start: "1 s", think: "20 ms", timeout: "300 ms", config: {retry: "50 ms"}}

faults:
  timed:
    - {at: "1 ms", kind: partition, nodes: n3, for: "400 ms"}
    - {at: "800 ms", kind: partition, nodes: n3, for: "200 ms"}
    - {at: "1200 ms", kind: partition, nodes: n3, for: "200 ms"}

expect:
  duties: true
  safety: true
  linearizable: true
  elections: "1.."
  caught_up_within: "300 ms"
