# SPDX-License-Identifier: Apache-2.0
# For the routes of ledger.py with a way.
duration: 10 min
end_when: [clients]
nodes:
  groups:
    - {name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}
clients: [{name: api, command: exec python3 -S ledger.py inside, share: [ledger.py, lean.py], mounts: {/files: volume=files}, variables: {ROUTE: any}}]
