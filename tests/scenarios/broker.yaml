# A single broker with two topics. Orders go into a durable queue, which three
# workers share; a few orders always fail and become dead letters. Market data
# goes from memory to two dashboards. The broker loses power once.

title: A message broker with a durable queue and a fanout topic
duration: "8 s"

nodes:
  count: 1
  program: broker
  config:
    connection_timeout: "1 s"
    topic.orders.durable: "yes"
    topic.orders.routing: queue
    topic.orders.max_deliveries: 3

network:
  links: "delay 500us 100us"

clients:
  - {count: 2, program: producer, rate: "50/s", stop: "5 s", config: {topics: orders, size: "200 B"}}
  - {program: producer, rate: "200/s", stop: "5 s", config: {types: "1 2", batch: 5}}
  - count: 3
    program: consumer
    config: {topics: orders, group: workers, processing: "5..20 ms", prefetch: 4, poison: "1%"}
  - {count: 2, program: consumer, config: {topics: market_data, acks: none}}
  - {program: consumer, config: {topics: "dead.>"}}

faults:
  timed:
    - {at: "2 s", kind: crash, nodes: n1, for: "300 ms"}

expect:
  safety: true
  drained_within: "2 s"
