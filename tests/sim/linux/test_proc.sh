#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What the usual tools read in /proc and /sys, and the keys that show there.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >s.yaml <<'END'
duration: 5 s
disk: {size: 64 MiB}
nodes:
  count: 1
  cpus: 6
  memory: 512 MiB
  command: |
    set -e
    sleep 9 & sleep 2
    find /proc/[a-z]* /proc/1 /proc/$! /sys -type d ! -readable -prune -o \
        -type f -readable -exec cat {} + >/dev/null
    ps -o user,stat,etimes,args -p $!
    echo cpus $(nproc) $(getconf _NPROCESSORS_CONF) $(grep -c ^proc /proc/cpuinfo)
    taskset -c 0,2-4 sh -c 'cat /proc/self/status | grep Cpus'
    free -m; echo limit $(cat /sys/fs/cgroup/memory.max)
    df -mT . /tmp
    hostname other || echo 1 >/proc/sys/vm/swappiness || echo refused
    sleep 9
END
run 0
printed 'node +S +[12] sleep 9$'
printed 'cpus 6 6 6$'
printed 'Cpus_allowed:.*1d$'
printed 'Cpus_allowed_list:.*0,2-4$'
printed 'Mem: +512 '
printed 'limit 536870912$'
printed '/dev/vda +ext4 +64 .* /home/node$'
printed 'tmpfs +1024 .* /tmp$'
printed 'refused$'
