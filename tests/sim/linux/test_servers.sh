#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The scenarios of tests/scenarios/linux: each known loss is found, and each safe
# setting passes. The installed packages decide the course of a run, so no digest
# is compared, and a failing seed is searched for.
#
#     test_servers.sh          one seed of each, except for the bugs of etcd
#     test_servers.sh night    many seeds; losses are also shrunk and reported
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/servers.sh"

PATH=$PATH:/usr/sbin
requires redis-server redis-sentinel etcd nats-server serf

# loses FAULT SCENARIO: at night, shrinking leaves only this fault.
loses() {
    lost='acknowledged writes are lost'
    fails "$lost" "$2"
    [ -n "$night" ] || return 0
    expect 1 "$seedbed" sweep "linux/$2" --seeds 1..20 --out "$2"
    says ' 0 unknown, 0 errors'
    # A server may also fail in other ways, such as by staying away.
    loss=$(grep -l "$lost" "$2"/failures/*/run.json)
    expect 0 "$seedbed" shrink "${loss%/*}" --for 1h --out shrunk
    [ "$(grep -o 'kind: [a-z-]*' shrunk/plan.yaml)" = "kind: $1" ] ||
        fail "$2: expected only a $1: $(cat shrunk/plan.yaml)"
    expect 0 "$seedbed" report shrunk
    grep -q "$lost" shrunk/report.html || fail "$2: the report shows no loss"
    rm -r shrunk
}

loses partition redis-sentinel
passes 30 redis-sentinel --set clients.0.config.replicas=2

loses crash redis-persistence
passes 30 redis-persistence --set nodes.variables.APPENDFSYNC=always
passes 30 redis-persistence --set faults.random.0.kind=kill

fails 'Bad file format' redis-zeros
passes 30 redis-zeros --set nodes.variables.APPENDFSYNC=everysec --set nodes.variables.OTHER=true
passes 30 redis-zeros --set faults.random.0.kind=kill

loses kill redis-empty-master
passes 30 redis-empty-master --set nodes.variables.APPENDONLY=yes

loses crash nats-jetstream
fails "$lost" nats-jetstream --set faults.random.0.kind=kill --set clients.0.config.storage=memory
passes 30 nats-jetstream --set faults.random.0.kind=kill

fails '^  linearizability at ' etcd --set clients.0.config.serializable=true
passes 200 etcd
passes 200 redis-chaos
passes 30 serf

stale='--set=clients.0.config.serializable=true'
fails 'G-[a-z-]*-(realtime|process)' etcd-transactions "$stale"
passes 30 etcd-transactions "$stale" --set clients.0.config.consistency=serializable
passes 100 etcd-transactions

fails 'was told .acquire' etcd-locks
passes 50 etcd-locks --set clients.0.config.ttl=60

fails 'a watch (skips|stays)' etcd-watches --set clients.0.config.resume=false
passes 50 etcd-watches
passes 30 etcd-compaction --set nodes.variables.BATCH=1000

# Later versions have fixes for these bugs.
[ -n "$night" ] || exit 0
if etcd --version | grep -qx 'etcd Version: 3.4.23'; then
    fails 'was told .read' etcd-stale-read
    fails 'a watch goes back' etcd-watches --set nodes.variables.ETCD_SNAPSHOT_COUNT=5
    fails 'the revision falls' etcd-compaction
else
    skip_part "needs etcd 3.4.23"
fi
