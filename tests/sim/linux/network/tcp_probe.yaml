# SPDX-License-Identifier: Apache-2.0
duration: 4 h
network: {links: delay 1ms}
nodes: {count: 1, command: exec python3 -S tcp_probe.py server, share: [tcp_probe.py], restart: 1 s}
clients: [{command: python3 -S tcp_probe.py, share: [tcp_probe.py]}]
