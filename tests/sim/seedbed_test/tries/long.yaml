# A suite whose tries end at their horizon.
duration: 1 h
end_when: [clients]
nodes:
  share: [long.py, lean.py]
  groups:
    - {name: store, count: 1, command: exec python3 -S long.py store}
    - {name: api, count: 1, command: exec python3 -S long.py api, never_kill: true}
clients:
  - share: [long.py, lean.py]
    variables: {ROUTES: north south, MORE: "300"}
    command: sleep 2; python3 long.py tests
faults: {start: 1 s}
