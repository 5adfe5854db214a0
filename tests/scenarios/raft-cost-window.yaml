# A follower must catch up over a link that loses packets. The leader sends all
# messages behind a lost one again. With a whole window of them, copies would fill the link.

title: What losses cost while a Raft node catches up
duration: 20 s

nodes:
  count: 3
  program: raft-kv
  config: {batch_max_entries: 1, snapshot_threshold: 0}

network: {links: delay 2ms, stream: {datagrams: false}}

clients: [{count: 4, think: 2 ms, start: 1 s, stop: 3 s, keys: 500, value_size: 1 KiB, mix: {write: 1}}]

faults:
  timed:
    - {at: 1 ms, kind: partition, nodes: n3, for: 3 s}
    - {at: 3 s, kind: link, nodes: n3, netem: delay 2ms loss 10%}

# The clients write about 700 KiB, so about three times that must be sent.
expect: {safety: true, duties: true, criteria: [converged, sent_bytes <= 8 MiB]}
