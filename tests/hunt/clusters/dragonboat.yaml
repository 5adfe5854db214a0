# Needs: github.com/lni/dragonboat/v3@v3.3.8
duration: 120 s
nodes:
  count: 3
  clock: {offset: 50 ms}
  command: ./dragonboat
  share: [dragonboat]
  log: {ready: serving, leader: became leader, follower: became follower}
clients:
  - count: 2
    after_ready: true
    workload: inserts
    config: {driver: http, port: 8000, think: 100..300 ms, add: 'POST /{value}', list: GET /}
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
expect: {linearizable: false}
