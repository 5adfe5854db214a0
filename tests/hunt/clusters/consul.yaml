# Needs: conda-forge/consul=1.7.3
duration: 120 s
nodes:
  count: 3
  clock: {offset: 50 ms}
  share: [env]
  command: > # Without -node-id, half of the seeds end as in consul-empty-node-id.py.
    env/bin/consul agent -server -bootstrap-expect 3 -node-id 00000000-0000-0000-0000-00000000000$NODE -data-dir data -bind $NODE_IP -client $NODE_IP
    -retry-join 10.0.0.1 -retry-join 10.0.0.2 -retry-join 10.0.0.3 -retry-interval 1s
    -hcl 'disable_update_check=true performance{raft_multiplier=1}'
    -hcl 'raft_snapshot_threshold=10 raft_snapshot_interval="1s" raft_trailing_logs=5'
  log: {ready: Synced node info, leader: entering leader state, follower: entering follower state}
clients:
  - count: 2
    after_ready: true
    workload: inserts
    config:
      driver: http
      port: 8500
      think: 100..300 ms
      setup: 'PUT /v1/catalog/register {"Node": "owner", "Address": "owner"}' # A session ends with its node.
      add: 'PUT /v1/session/create {"Name": "{value}", "Node": "owner", "Checks": [], "NodeChecks": []}'
      list: GET /v1/session/list?stale
      list.at: '*.Name'
faults: {start: ready, stop: 8 s, nemesis: [all]}
end_when: [clients]
expect: {linearizable: false}
