# Values that are too large for a datagram travel by stream: entries of up to 1
# MiB, also for a node that was down. The streams stall and are reset on the way.
#
# A run needs 1.8 GiB of memory, so choose --jobs of a sweep with care. With seed
# 1 the clients write 160 MiB in 760 entries. The first snapshot would come after
# 8192 entries, so no log is ever shortened, and each value is kept 11 times.
# At the peak, according to `valgrind --tool=massif`:
#
#     795 MiB  log files on five virtual disks
#     780 MiB  five logs in the nodes' memory; they keep the buffers in which the
#              entries came from clients (160), leaders (578) and disks (42)
#     160 MiB  values that the check of the history remembers

title: Five Raft nodes and large values
duration: "15 s"

nodes:
  count: 5
  program: raft-kv

network:
  links: "delay 2ms 1ms loss 0.5% rate 200mbit"
  stream: {datagrams: false, retry: "50 ms", reset: "2 s", buffer: "256 KiB"}

disk:
  rate: "200 MiB/s"

clients:
  - {count: 2, think: "50 ms", timeout: "3 s", keys: 4, value_size: "1 MiB", mix: {write: 70, read: 30}}
  - {count: 2, think: "20 ms", timeout: "3 s", keys: 16, value_size: "16..200 KiB"}

faults:
  timed:
    - {at: "4 s", kind: crash, nodes: one, for: "4 s"}
    - {at: "9 s", kind: partition, nodes: leader, for: "3 s"}
    - {at: "10 s", kind: clog, nodes: one, for: "1 s"}

expect:
  elections: "1.."
  recovery_within: "5 s"
