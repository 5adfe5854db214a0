# Clients use sessions: they repeat a request until it has an answer, and it still
# takes effect once. Answers get lost, leaders change, and nodes restart from
# snapshots. With some seeds, sessions end while requests are repeated, because they
# were unused for a moment or because there are too many. Such a request must be
# refused.

title: Clients that repeat requests in sessions
duration: "11 s"

nodes:
  count: 5
  program: raft-kv
  clock: {offset: "100 ms", drift: "200 ppm"}
  config:
    snapshot_threshold: {choose: ["20", "100"]}
    snapshot_trailing: {choose: ["2", "20"]}
    session_timeout: {choose: ["100 ms", "1000 s", "1000 s"]}
    sessions_max: {choose: ["3", "100", "100"]}

network:
  links: "delay 2ms 1ms 25% distribution pareto loss 2% duplicate 2%"
  stream: {datagrams: false, retry: "100 ms", reset: "1 s"}

clients:
  - count: 5
    rate: "15/s"
    keys: 5
    mix: {read: 20, write: 20, cas: 20, append: 30, delete: 10}
    timeout: "2 s"
    config: {retry: "50 ms", sessions: on}

faults:
  start: "500 ms"
  stop: "8 s"
  overlap: 3
  budget: quorum
  random:
    - {kind: crash, every: "1 s", nodes: one, for: "50..500 ms"}
    - {kind: kill, every: "1500 ms", nodes: leader, for: "50..500 ms"}
    - {kind: pause, every: "2 s", nodes: leader, for: "50..800 ms"}
    - {kind: partition, every: "2 s", nodes: leader, for: "0.2..1 s"}
    - {kind: clock-step, every: "2 s", nodes: one, amount: "-500..500 ms"}

expect:
  duties: true
  safety: true
  elections: "1.."
  liveness: {within: "2.5 s", core: all}
