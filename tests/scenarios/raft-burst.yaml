# An overload must end soon after its cause. The cluster has about twice the
# capacity that its clients need, and they repeat requests whose answers are late.

title: Raft nodes recover from bursts and slow spells
duration: 16 s

nodes:
  count: {choose: [3, 5]}
  program: raft-kv
  # Without check_quorum, no leader gives way, and only refusals can end the overload.
  config: {batch_max_entries: {choose: [1, 2]}, inflight_max: 1, check_quorum: {choose: [on, on, off]}}

network: {links: delay 5ms 1ms, stream: {datagrams: false}}
disk: {sync: 5..10 ms}

clients:
  - {count: 4, start: 1 s, rate: 2..4/s, keys: 500, mix: {write: 1}, config: {sessions: on}}
  - {start: 2 s, stop: 4 s, rate: 1..100/s, keys: 500, mix: {write: 1}, config: {sessions: {choose: [on, off]}}}

faults:
  start: 2 s
  stop: 4 s
  nemesis: [slow-disk, pause, packet]
  swarm: {on: 50%, strength: 1..4}

expect:
  safety: true
  liveness: {within: 10 s, core: all, lasting: true}
