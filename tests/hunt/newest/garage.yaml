# Needs: conda-forge/garage=2.2.0
title: Garage reads what was written, through changes of its layout and all faults
duration: 1500 s
shared_start: {until: faults, seeds: 6}
nodes:
  count: {choose: [3, 4]}
  clock: {offset: 50 ms}
  command: | # Without syncs, a power loss may corrupt the database. The manual says to delete it then.
    [ -e /tmp/up ] || mkdir meta 2>&- || { echo power loss; $SYNC_META || rm -rf meta/db.*; }
    : >/tmp/up
    if [ ! -e meta/node_key -a $AGE = old ]; then (sleep 5; sync) & fi
    exec env/bin/garage -c garage.toml server
  share: [env]
  texts:
    garage.toml: |
      metadata_dir = "meta"
      data_dir = "data"
      db_engine = "$ENGINE"
      lmdb_map_size = "64MiB"
      metadata_fsync = $SYNC_META
      data_fsync = $SYNC_DATA
      replication_factor = $COPIES
      block_size = $BLOCK
      compression_level = $COMPRESSION
      rpc_timeout_msec = $TIMEOUT
      rpc_bind_addr = "0.0.0.0:3901"
      rpc_public_addr = "$NODE_IP:3901"
      rpc_secret = "0000000000000000000000000000000000000000000000000000000000000000"
      s3_api = {api_bind_addr = "0.0.0.0:3900", s3_region = "garage"}
      admin = {api_bind_addr = "0.0.0.0:3903", admin_token = "test"}
  variables:
    AGE: {choose: [new, old, old, old, old, old, old, old]} # On an old server, Linux has written back the files of the first start.
    ENGINE: {choose: [lmdb, lmdb, sqlite]}
    SYNC_META: {choose: [true, true, true, false]}
    SYNC_DATA: {choose: [true, true, false]}
    COPIES: {choose: [2, 3, 3]}
    BLOCK: {choose: [4096, 1048576]}
    COMPRESSION: {choose: [1, '"none"']}
    TIMEOUT: {choose: [2000, 300000]}
    RUST_LOG: garage=info,garage_api_common=warn,garage_api_admin=warn
    NO_COLOR: 1
  restart: 1 s
  log: {ready: Listening on, violation: ^panicked at}
network: {links: delay 1ms 500us loss 0.1%}
disk: {sync: 2 ms}
clients:
  - start: 1 s
    timeout: 5 s
    background: true
    script_file: garage-admin.lua
    config: {finish: 16 s, layouts: {choose: [0%, 0%, 0%, 10%]}, repairs: {choose: [0%, 0%, 20%]}}
  - count: 4
    start: 4 s
    timeout: {choose: [500 ms, 2 s]}
    script_file: garage.lua
    config:
      finish: 18 s
      think: {choose: [20..200 ms, 100..600 ms]}
      keys: {choose: [3, 12]}
      impatience: {choose: [0%, 10%]}
      later: {choose: [0 s, 0 s, 0 s, 0 s, 0 s, 0 s, 0 s, 12 min]} # Garage deletes unused blocks after ten minutes.
faults: {start: 6 s, stop: 16 s, nemesis: [all]}
expect: {script: require("blobs").observe()}
end_when: [clients]
