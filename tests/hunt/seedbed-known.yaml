# SPDX-License-Identifier: Apache-2.0
# The published bugs that hunt.py looks for. README.md describes the reasons.

- name: 423
  scenario: dqlite
  message: 'SIGABRT|panic|fatal'
  log: 'gateway__resume: Assertion'
  reason: unchecked
- name: raft-323
  scenario: dqlite
  message: 'SIGSEGV'
  reason: unchecked
- name: raft-336
  scenario: dqlite
  message: 'serializ|anomal'
  reason: unchecked
# Only `seedbed replay --gdb` tells the crashes 323, 339 and 343 apart, so hunt.py counts none of them.
- name: raft-339
  scenario: dqlite
  message: 'SIGSEGV'
  reason: '(listed: later) The term changes while a follower writes entries. It then sends its answer to the address NULL.'
- name: raft-343
  scenario: dqlite
  message: 'SIGSEGV|SIGABRT'
  unless: 'gateway__resume'
  reason: unchecked
- name: old-addresses
  scenario: dqlite
  message: 'failed: refused'
  log:
    - ': stop n1'
    - 'node 1 has not become ready'
  unless: 'node [2-5] has not become ready'
  reason: '(listed: unpublished) The first node hands over its role while its cluster.yaml names only itself. After a restart it never finds the leader.'

- name: 15247
  scenario: etcd
  message: 'a lease ends early'
  reason: unchecked
- name: 15271
  scenario: etcd
  message: 'a watch goes back'
  log: 'restoring mvcc store'
  reason: A node restores the snapshot of the leader, and sends old changes 60 ms later.
- name: 17529
  scenario: etcd
  message: 'a watch misses'
  unless: '(?s)misses revision (\d+) .*store.index: compact \1$'
  reason: unchecked
- name: 17780
  scenario: etcd
  message: 'the revision falls|two watches differ|the keys of two nodes differ'
  log: 'future revision'
  reason: unchecked
- name: 18089
  scenario: etcd
  message: 'a watch misses'
  log: '(?s)misses revision (\d+) .*store.index: compact \1$'
  reason: Other nodes have sent a deletion for the missing revision, which is that of a compaction.
- name: 20418
  scenario: etcd
  message: 'the revision falls .* in kv/range|lineariz'
  log: 'waiting for ReadIndex response took too long'
  unless: 'future revision'
  reason: unchecked

- name: 695
  scenario: hashicorp-raft
  message: 'two hashes at index'
  reason: A leader stalls in dispatchLogs while another is elected. Then they apply different entries.
- name: 696
  scenario: hashicorp-raft
  message: 'leadership transfer in progress'
  reason: A leader steps down, is elected again, and refuses all requests from then on.
- name: 697
  scenario: hashicorp-raft
  message: 'a node stays behind|a node cannot lead'
  log: '(?s)(Installed remote snapshot.*?){20}'
  reason: The follower keeps stale entries after a snapshot, so it rejects the next entries and gets the snapshot again.

- name: 10543
  scenario: influxdb
  message: 'no connection to node'
  log: 'Open store \(start\).*\n\Z'
  reason: Files in _series have only zeros, and the start hangs.
- name: 14229
  scenario: influxdb
  message: 'a deleted value is back'
  log: '(?s)Reading file[^\n]* path=(wal/test/autogen/(\d+)/\S+) size=[1-9].*written[^\n]*autogen/\2 .*Reading file[^\n]* path=\1\s'
  reason: A log from before a restart outlives a snapshot, gets no record of a deletion, and is read again at the next start.
- name: 21932
  scenario: influxdb
  message: 'a value is lost|short buffer'
  log: 'Failed to open shard.*short buffer'
  reason: '(listed: later) A compaction of the index does not sync its .tsi file, which is empty after a power loss.'
- name: 22566
  scenario: influxdb
  message: 'a value is lost'
  log:
    - ': crash n1'
    - 'tsi1'
  unless: 'Failed to open shard'
  reason: The series of an acknowledged point is in _series before a power loss, and not after it.
- name: 23536
  scenario: influxdb
  message: 'a value is lost|end of JSON input'
  log: 'Failed to open shard.*unexpected end of JSON input'
  unless: 'short buffer'
  reason: '(listed: later) A MANIFEST of the index is written in place, and is empty after a power loss.'
- name: deletion-in-snapshot
  scenario: influxdb
  message: 'a deleted value is back'
  log: 'Snapshot for path written'
  unless:
    - ': crash n1'
    - '(?s)Reading file[^\n]* path=(wal/test/autogen/(\d+)/\S+) size=[1-9].*written[^\n]*autogen/\2 .*Reading file[^\n]* path=\1\s'
  reason: '(listed: unpublished) A deletion misses the points of a snapshot of the cache that is being written.'

- name: 5177
  scenario: redis
  message: 'no connection'
  log: 'Bad file format reading the append only file'
  reason: The log ends in zeros after a power loss.

- name: 5185
  scenario: tarantool
  message: 'two nodes differ|serializ|anomal'
  log: 'Quorum collection for a synchronous transaction is timed out'
  unless: 'ER_WAL_IO|XlogGapError'
  reason: unchecked
- name: 5298
  scenario: tarantool
  message: 'transaction rolled back during snapshot recovery'
  reason: '(listed: later) The rows of a snapshot wait for a quorum at the start, until replication_synchro_timeout.'
- name: 5806
  scenario: tarantool
  message: 'not true within'
  log:
    - 'XlogGapError'
    - '(?s)node (\d) \|[^\n]*C> Tarantool(?:(?!node \1 \|[^\n]*subscribed replica).)*node \1 \|[^\n]*removed \S+xlog'
  reason: '(listed: later) A node restarts and removes its logs before a replica has subscribed. That replica then misses them.'
- name: 5823
  scenario: tarantool
  message: 'Can''t find snapshot'
  reason: A node loses its power in a checkpoint, and leaves a .vylog that is newer than its last .snap.
- name: 10879
  scenario: tarantool
  message: 'a value is lost'
  log:
    - 'synchronous, vinyl'
    - '(?s)W> upsert \["(\d)\\?/(\d)"(?:(?!W> \w+ \["\1\\?/\2").)*\| \1/\2 is false'
  reason: '(listed: later) An upsert is rolled back, and the cache of the secondary index still lacks the old row.'
- name: 11140
  scenario: tarantool
  message: 'a value is lost'
  log:
    - 'synchronous, vinyl'
    - '(?s)W> replace \["(\d)\\?/(\d)"(?:(?!W> \w+ \["\1\\?/\2").)*\| \1/\2 is false'
  reason: '(listed: later) A replace is rolled back, and the cache of the secondary index still lacks the old row.'
- name: early-wakeup
  scenario: tarantool
  message: 'SIGABRT|two nodes differ'
  log: 'ER_WAL_IO|#3  \(nil\)'
  unless: 'in fiber_wakeup\+0'
  reason: '(listed: unpublished) If the confirmed transaction has already left the queue, txn_limbo_ack wakes fibers whose writes have not ended.'
- name: false-gap
  scenario: tarantool
  message: 'two nodes differ'
  log: 'XlogGapError'
  unless: 'removed \S+xlog'
  reason: '(listed: unpublished) A relay skips logs whose rows the replica already has, and then takes them for missing.'
- name: recovered-transaction
  scenario: tarantool
  message: 'SIGABRT'
  log: 'in fiber_wakeup\+0\n.* in txn_limbo_ack'
  reason: '(listed: unpublished) An unconfirmed transaction from before a restart has no fiber, and txn_limbo_ack wakes it.'
- name: reopened-log
  scenario: tarantool
  message: 'invalid magic: 0x0|a value is lost|value is back|serializ|anomal|two nodes differ'
  log: '(?s)node (\d) halts: stopped.*node \1 lost \d+ un-synced bytes'
  unless: 'failed to load \S+vylog|XlogGapError|ER_WAL_IO|W> \w+ .*synchronous transaction'
  reason: '(listed: unpublished) After an orderly restart, xlog_open opens the log without O_SYNC. A power loss takes acknowledged rows, also on real ext4.'
- name: vylog-unsynced
  scenario: tarantool
  message: 'invalid magic: 0x0|Unexpected end of file'
  log:
    - 'lost \d+ un-synced bytes'
    - 'failed to load \S+vylog|F> .*Unexpected end of file'
  reason: '(listed: unpublished) Vinyl does not sync its .vylog. After a power loss it is empty or ends in zeros, also on real ext4.'
