# SPDX-License-Identifier: Apache-2.0
# The three messages need several segments of TCP. The consumer rejects them.
duration: 3 s
nodes: {count: 3, program: broker, config: {durable: "yes"}}
network: {links: delay 1ms}
clients:
  - {program: producer, start: 1 s, config: {topics: t, messages: 3, batch: 3, size: 2000 B}}
  - {program: consumer, config: {topics: t, group: g, poison: 100%, on_poison: reject}}
