# The disks allow about 190 tasks a second, and twice as many or more are submitted.
# The scheduler must still complete 70 % of its capacity.

title: An overloaded scheduler keeps completing tasks
duration: 11 s

nodes: {count: 3, program: cluster, config: {cpus: 1000, queue_max: 1000000, slots: {choose: [8, 100]}}}
network: {links: delay 1ms 200us, stream: {datagrams: false}}
disk: {sync: 2 ms, rate: 1 Mbit}

clients:
  - {program: cluster-tasks, start: 3 s, rate: 380..800/s, config: {duration: 10..20 ms}}

expect:
  safety: true
  criteria: [tasks-completed >= 1064]
