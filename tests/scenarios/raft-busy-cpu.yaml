# The requests alone take up to 89 % of the leader's CPU. If it sent each entry at once,
# the answers of its followers would take more than the rest.

title: A leader with a busy CPU stays, and serves all clients
duration: 7 s

nodes: {count: {choose: [3, 5]}, program: raft-kv, service_time: 500 us}
network: {links: delay 1ms 200us, stream: {datagrams: false}}
disk: {sync: 2 ms, sync_p99: 10 ms}

clients:
  - {count: 10, start: 1 s, rate: 120..178/s, keys: 5000, mix: {write: 1}}

expect:
  safety: true
  duties: true
  elections: 1..1
  criteria: [availability >= 100%]
