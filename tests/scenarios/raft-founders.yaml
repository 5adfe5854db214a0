# The first leader needs the votes of all founders, so any rival splits them.
# With few founders, bad luck takes as long as rivals that never give way.

title: Thirteen distant founders soon have a leader
duration: 7 s
nodes: {count: 14, program: raft-kv, config: {founders: 13}}
network: {links: delay 40ms 10ms, stream: {datagrams: false}}
clients: []
expect: {safety: true, criteria: [elections >= 1], may_idle: [nodes.n14]}
