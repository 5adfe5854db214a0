# A producer publishes each type that has a topic once, and another one names
# the topics of a trade, a signal and an order. Each topic has one consumer.

title: Each type of message reaches only its topic
duration: "2 s"

nodes:
  count: 1
  program: broker
  config:
    max_connections: 1000
    connection_timeout: "5 s"
    topic.market_data.routing: fanout
    topic.market_data.buffer_size: 100000
    topic.market_data.max_message_size: "64 KiB"
    topic.signals.routing: fanout
    topic.signals.buffer_size: 50000
    topic.signals.max_message_size: "32 KiB"
    topic.execution.routing: queue
    topic.execution.durable: "no"
    topic.execution.buffer_size: 25000
    topic.execution.max_message_size: "16 KiB"

network:
  links: "delay 100us 20us"

clients:
  - program: producer
    start: "100 ms"
    config: {types: "1..119", messages: 119}
  - program: producer
    start: "100 ms"
    config: {types: "1 32 40", topics: market_data signals execution, messages: 3}
  - program: consumer
    config: {topics: market_data, expect: market_data=20}
  - program: consumer
    config: {topics: signals, expect: signals=41}
  - program: consumer
    config: {topics: execution, expect: execution=21}
  - program: consumer
    config: {topics: system, expect: system=40}
