# Clients ask for more than the nodes can replicate, and no leader lasts long enough
# to notice. If each one added to the log, the overload would outlast its cause.

title: Short-lived Raft leaders do not pile up a backlog
duration: 30 s

nodes:
  count: 3
  program: raft-kv
  config: {batch_max_entries: 1, inflight_max: 1, pre_vote: off, check_quorum: off}

network: {links: delay 20ms 2ms, stream: {datagrams: false}}

clients:
  - {count: 2, start: 1 s, stop: 15 s, rate: 30/s, keys: 2000, mix: {write: 1}, timeout: 500 ms}
  - {start: 15 s, think: 500 ms, keys: 2000, mix: {write: 1}, config: {insists: on}}

faults:
  start: 1 s
  stop: 15 s
  timed: [{at: 1 ms, kind: config, nodes: [n2, n3], config: {election_timeout: 3..4 s}, for: 14 s}]
  random: [{kind: kill, every: 400 ms, nodes: leader, for: 1 ms}]

expect:
  safety: true
  liveness: {within: 8 s, core: all}
