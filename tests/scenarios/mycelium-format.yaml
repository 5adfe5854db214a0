# Each type that has a topic is published twice. If its size is not fixed, it
# has once the longest standard item and once the shortest extended one. The
# broker parses each message under the security policy.

title: Both forms of TLV items pass the strictest validation
duration: "2 s"

nodes:
  count: 1
  program: broker
  config:
    max_connections: 1000
    connection_timeout: "5 s"
    validation: security

network:
  links: "delay 100us 20us"

clients:
  - program: producer
    start: "100 ms"
    config: {types: "1..119", size: "255 B", messages: 119}
  - program: producer
    start: "100 ms"
    config: {types: "1..119", size: "256 B", messages: 119}
  - program: consumer
    config: {expect: market_data=38 signals=80 execution=40 system=80}
