# The services of mycelium-flow need no settings of the broker. The consumers
# crash and start again, and still get all their messages.

title: Five services on a broker with default settings
duration: "3 s"

nodes:
  count: 1
  program: broker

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
      crash_every: "400 ms"
      downtime: "10..50 ms"
      calm: "1 s"
  - program: consumer
    config:
      group: portfolio
      topics: market_data execution
      expect: market_data=60 execution=20
      crash_every: "400 ms"
      downtime: "10..50 ms"
      calm: "1 s"
  - program: consumer
    config:
      group: dashboard
      topics: market_data signals execution
      expect: market_data=60 signals=20 execution=20
      crash_every: "400 ms"
      downtime: "10..50 ms"
      calm: "1 s"
