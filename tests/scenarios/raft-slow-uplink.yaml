title: An overloaded leader with slow links gives way
duration: 11 s

nodes: {count: 5, program: raft-kv}
network: {links: delay 1ms 200us}

clients:
  - {rate: 350/s, start: 1 s, mix: {write: 1}, value_size: 4 KiB, keys: 1000}

faults:
  timed:
    - {at: 1 s, kind: link, nodes: leader, netem: rate 6mbit}

expect: {duties: true, elections: 2..2, criteria: [availability >= 80%]}
