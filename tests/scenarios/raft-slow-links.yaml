# All links between the nodes fall short of the load. The leader cannot know that, and
# lets another node try. That one does no better, and stays.

title: Leaders with equally slow links do not take turns
duration: 30 s

# With a fixed pending_max_wait, the next leader takes all waiting requests at once.
nodes: {count: {choose: [3, 5]}, program: raft-kv, config: {pending_max_wait: {choose: [0 s, 1 s]}}}
network: {links: delay 1ms 500us, stream: {datagrams: false}}

clients:
  - {count: 2, rate: 20/s, keys: 500, value_size: 1 KiB, mix: {write: 1}}

faults:
  timed:
    - {at: 3 s, kind: link, nodes: all, to: all, netem: {choose: [rate 250kbit, rate 300kbit]}}

expect: {safety: true, duties: true, elections: 1..2}
