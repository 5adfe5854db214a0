# The first leader needs the votes of all founders, so any rival splits them.

title: Seven distant founders soon have a leader
duration: 3 s
nodes: {count: 8, program: raft-kv, config: {founders: 7}}
network: {links: delay 40ms 10ms}
clients: []
expect: {safety: true, criteria: [elections >= 1]}
