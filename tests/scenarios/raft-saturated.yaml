# The leader's uplink, or each disk, allows about 350 writes a second. The clients want
# two to eight times as many. The cluster must still serve 85 % of its capacity.

title: Raft keeps serving at many times its capacity
duration: 9 s

nodes: {count: 5, program: raft-kv, uplink: {choose: [50 Mbit, 1 Gbit], with: limit}}
network: {links: delay 1ms 200us, stream: {datagrams: false}}
disk: {sync: 2 ms, sync_p99: 10 ms, rate: {choose: [1 Gbit, 12 Mbit], with: limit}}

clients:
  - {count: 2, start: 1 s, rate: 350..1400/s, keys: 5000, value_size: 4 KiB, mix: {write: 1}, config: {sessions: {choose: [on, off]}}}

expect:
  safety: true
  duties: true
  elections: 1..3
  criteria: [operations_ok >= 2360]
