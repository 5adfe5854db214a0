# SPDX-License-Identifier: Apache-2.0
duration: 90 s
nodes: {count: 3, script_file: log-store.lua, config: {sync: true, bug: none}}
clients:
  - workload: entries
    config: {driver: http, port: 80, add: 'POST /add {value}', list: GET /list, read: GET /read,
             reads: linearizable, loses: nothing, finish: 4 s, patience: 10 s}
faults: {start: 200 ms, stop: 3 s, nemesis: [all]}
end_when: [clients]
expect: {linearizable: false}
