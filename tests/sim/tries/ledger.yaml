# SPDX-License-Identifier: Apache-2.0
# The application of labels.txt. record_try sets the route.
duration: 10 min
end_when: [clients]
nodes:
  variables: {ROUTE: swallow}
  groups:
    - {name: redis, count: 1, command: exec redis-server --protected-mode no --hz 1 --save ""}
    - {name: api, count: 1, command: exec python3 -S ledger.py api, share: [ledger.py]}
clients: [{command: python3 -S ledger.py tests, share: [ledger.py], variables: {ROUTE: any}}]
