# The leader's links and perhaps its CPU fall short of the load, for good. It still commits,
# but another node would serve all clients.

title: A slow leader gives way
duration: 30 s

nodes: {count: {choose: [3, 5]}, program: raft-kv}
network: {links: {choose: [delay 1ms 500us, delay 20ms 5ms]}, stream: {datagrams: false}}

clients:
  - {count: 2, rate: 20/s, keys: 500, value_size: 1 KiB, mix: {write: 1}}

faults:
  timed:
    - {at: 3 s, kind: link, nodes: leader, netem: {choose: [rate 100kbit, rate 200kbit, rate 250kbit, rate 300kbit]}}
    - {at: 3 s, kind: slow, nodes: leader, amount: {choose: [1 us, 10..50 ms]}}

expect:
  safety: true
  duties: true
  criteria: [availability >= 70%]
