# For tests/bench/ping.c, which sets the program (pinger.c) and the size.

title: Nodes that ping random peers
duration: 10 s
network: {links: delay 1ms 500us}
expect: {may_idle: [faults]}  # the tiny form ends before them
