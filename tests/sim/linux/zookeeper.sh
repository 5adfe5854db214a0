#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# ZooKeeper's registers and locks pass with safe settings, and fail with unsafe ones.
# Java needs too much time for `make check`, so only `.ci/run linux` runs this.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/servers.sh"

[ -e /usr/share/java/zookeeper.jar ] || skip "needs zookeeper"

fails 'no order of its operations' zookeeper --set clients.0.config.before_read=nothing
passes 30 zookeeper

power='--set=faults={timed: [{at: 3 s, kind: crash, nodes: all, for: 100 ms}]}'
short=--set=clients.0.config.finish=4s
fails 'no order of its operations' zookeeper "$power" $short --set nodes.variables.FORCE_SYNC=no
passes 10 zookeeper "$power" $short

fails 'was told .acquire' zookeeper-locks --set clients.0.config.hold=2s
passes 30 zookeeper-locks
[ -z "$night" ] || expect 0 "$seedbed" verify linux/zookeeper
