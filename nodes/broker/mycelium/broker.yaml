# SPDX-License-Identifier: Apache-2.0
# An example for mycelium-broker(1).
server:
  socket_path: broker.sock
  max_connections: 1000
  connection_timeout_ms: 5000

topics:
  - name: market_data
    routing: Fanout
    buffer_size: 100000
    max_message_size: 65536
  - name: signals
    routing: Fanout
    buffer_size: 50000
    max_message_size: 32768
  - name: execution
    routing: Queue
    durable: false # without this line, set node.data
    buffer_size: 25000
    max_message_size: 16384

# These are accepted, but have no effect.
performance:
  worker_threads: 8
  channel_capacity: 100000
  batch_size: 1000
  flush_interval_ms: 1
