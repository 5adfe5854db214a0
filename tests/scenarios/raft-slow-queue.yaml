# The leader admits far more than its links carry, so it cannot hand over in time, and
# steps down. Its old messages keep the others from an election for some seconds more.

title: A slow leader with a long queue does not return
duration: 25 s

nodes: {count: 3, program: raft-kv, config: {pending_max_wait: {draw: 2..4 s}}}
network: {links: {choose: [delay 1ms 500us, delay 20ms 5ms]}, stream: {datagrams: false}}

clients:
  - {count: 2, rate: 20/s, keys: 500, value_size: 1 KiB, mix: {write: 1}}

faults:
  timed:
    - {at: 3 s, kind: link, nodes: leader, netem: {choose: [rate 200kbit, rate 250kbit, rate 300kbit]}}

expect: {safety: true, duties: true, elections: 1..2}
