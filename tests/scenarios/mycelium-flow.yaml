# Two producers publish market data, signals, executions and heartbeats. Three
# services get the topics that they have subscribed to, and no heartbeat.

title: The flow of messages between five services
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
  # The Polygon adapter
  - program: producer
    start: "100 ms"
    rate: "50/s"
    config: {types: "18 11 1 32 41", messages: 50}
  # The Kraken collector
  - program: producer
    start: "100 ms"
    rate: "60/s"
    config: {types: "1 3 2 62 100 42", messages: 60}
  - program: consumer
    config:
      group: flash_arbitrage
      topics: market_data signals execution
      expect: market_data=60 signals=20 execution=20
  - program: consumer
    config:
      group: portfolio
      topics: market_data execution
      expect: market_data=60 execution=20
  - program: consumer
    config:
      group: dashboard
      topics: market_data signals execution
      expect: market_data=60 signals=20 execution=20
