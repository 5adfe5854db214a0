# All disks are slow, but nothing piles up, because many writes share a sync. So the
# leader stays, refuses nobody, and a write waits for two syncs at most, unless it is lost.

title: Equally slow disks cause no election and no refusal
duration: 12 s

nodes: {count: {choose: [3, 5]}, program: raft-kv}
network: {links: {choose: [delay 1ms 500us, delay 3ms 1ms loss 1%]}, stream: {datagrams: false}}

clients:
  - {count: 4, start: 1 s, rate: {choose: [2/s, 20/s, 60/s]}, keys: 5000, timeout: 3 s, mix: {write: 1}, config: {retry: 2 s}}

faults:
  timed:
    - {at: 2 s, kind: disk-slow, nodes: {choose: [all, all, followers]}, amount: 150..500 ms}

expect:
  safety: true
  duties: true
  elections: 1..1
  criteria: [availability >= 100%, served-latency.p90 <= 1100 ms]
