# A durable queue that keeps only its last megabyte.
duration: 20 s
nodes:
  count: 1
  program: broker
  config: {durable: "yes", retention_size: 1 MiB, log_segment_size: 1 MiB}
network: {links: delay 1ms 500us}
disk: {sync: 2 ms}
clients:
  - {program: producer, rate: 10000/s, config: {topics: orders}}
  - {program: consumer, config: {topics: orders}}
expect: {safety: true, drained_within: 1 s}
