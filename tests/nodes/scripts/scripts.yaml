duration: 10 s
nodes:
  script_file: server.lua
  groups:
    - {name: servers, count: 2, config: {colour: green}}
    - {name: log, count: 1, program: echo, outside: true}
network:
  stream: {read: 100 B}
clients:
  - name: tests
    script_file: tasks.lua
    start: 1 s
    config: {size: 3, share: 0.5, "on": true, wait: 2 ms, timeout: own, tasks: 10000}
  - script_file: talk.lua
expect:
  criteria: ["wakes >= 70000", "starts >= 5"]
