# Each of 50 consumers gets every message. The live test sends 10,000 messages;
# this one sends 500, to keep traces and sweeps small.

title: Fifty consumers of one topic
duration: "1 s"

nodes:
  count: 1
  program: broker
  config:
    max_connections: 1000
    connection_timeout: "5 s"

network:
  links: "delay 100us 20us"

clients:
  - program: producer
    start: "100 ms"
    config: {topics: scaling_test, messages: 500, batch: 50}
  - program: consumer
    count: 50
    config: {topics: scaling_test, acks: cumulative, expect: scaling_test=500}
