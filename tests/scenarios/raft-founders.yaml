# The first leader needs the votes of all founders, so any rival splits them.
# Two founders may collide many times by chance: 1 run in 2,000 needs more than 3 s.

title: Seven distant founders soon have a leader
duration: 7 s
nodes: {count: 8, program: raft-kv, config: {founders: 7}}
network: {links: delay 40ms 10ms}
clients: []
expect: {safety: true, criteria: [elections >= 1]}
