# In each of ten rounds, a producer publishes 600 KiB, and then a consumer takes
# it all. The memory is too small for two rounds. If the broker kept a round, it
# would refuse messages.

title: The broker frees the memory of consumed messages
duration: "3 s"

nodes:
  count: 1
  program: broker
  config:
    max_connections: 1000
    connection_timeout: "5 s"
    routing: queue
    durable: "no"
    memory_limit: "1 MiB"
    when_full: reject
    retention_size: "64 KiB"

network:
  links: "delay 100us 20us"

clients:
  - {program: producer, start: "100 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "200 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "300 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "400 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "500 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "600 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "700 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "800 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "900 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "1000 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "1100 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "1200 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "1300 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "1400 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "1500 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "1600 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "1700 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "1800 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
  - {program: producer, start: "1900 ms", config: {topics: memory_test, size: "1 KiB", batch: 50, messages: 600}}
  - {program: consumer, start: "2000 ms", config: {topics: memory_test, messages: 600, expect: memory_test=600}}
