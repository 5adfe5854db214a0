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
    echo fields $(awk '{ print NF }' /proc/interrupts /proc/sys/fs/*-nr /proc/sys/fs/*-state)
    df -mT . /tmp
    hostname other || echo 1 >/proc/sys/vm/swappiness || echo refused
    sleep 9
END
run 0
printed 'node +S +[12] sleep 9$'
printed 'fields 6 1 1 3 2 6 7$'
printed 'cpus 6 6 6$'
printed 'Cpus_allowed:.*1d$'
printed 'Cpus_allowed_list:.*0,2-4$'
printed 'Mem: +512 '
printed 'limit 536870912$'
printed '/dev/vda +ext4 +64 .* /home/node$'
printed 'tmpfs +4096 .* /tmp$'
printed 'refused$'

cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  user: root
  command: |
    set -e; cd /proc/sys
    hostname one; cat kernel/hostname; echo two >kernel/hostname; uname -n
    echo 1 >vm/swappiness; echo many >vm/swappiness || echo swap $(cat vm/swappiness)
    echo 1 >vm/overcommit_memory; echo 2 >vm/overcommit_memory || echo refused
    echo 2 >fs/inotify/max_user_instances; echo 3 >fs/inotify/max_user_watches
    perl -le 'print join ",", map { $_->() < 0 ? $! + 0 : "ok" } (sub { $fd[@fd] = syscall 253 }) x 3,
        (sub { syscall 254, $fd[$i % 2], $path = ("/usr", "/etc")[$i++ / 2], 2 }) x 4'
    awk '{ print "faults", ($10 >= $24 && $10 > 0) }' /proc/self/stat
    echo never >/sys/kernel/mm/transparent_hugepage/enabled
    echo 5 >fs/aio-nr || touch /proc/new || echo read-only
    df -T /etc/mtab /usr/bin/df /var/lib; stat -c 'device %d' / /usr/bin/df /var
    head -c 2M /dev/zero >/tmp/file; df -m | grep tmpfs
    setpriv --reuid 65534 sh -c 'stat -c "owner %u" /proc/$$; cat /proc/$PPID/environ' || sleep 9
END
run 0
printed_times 5 '\| (one|two|swap 1|refused|read-only)$'
printed_times 2 '/dev/vda +ext4 .* /$'
printed_times 3 'device 65024$'
printed 'tmpfs +4096 +2 .* /tmp$'
printed 'owner 65534$'
printed ' ok,ok,24,ok,ok,ok,28$'
printed 'faults 1$'
printed 'environ: Permission denied'

# Beside step programs, only the group's own key counts, also in a replay.
cat >s.yaml <<'END'
duration: 1 s
nodes:
  memory: 64 MiB
  groups:
    - {count: 1, program: echo}
    - {count: 1, command: free -m; sleep 9}
    - {count: 1, command: free -m; sleep 9, memory: 64 MiB}
expect: {may_idle: [nodes]}
END
run 0
printed_times 1 'Mem: +8192 '
printed_times 1 'Mem: +64 '
expect 0 "$seedbed" replay run

# A setting of sockets takes its largest value, and no larger one.
cat >s.yaml <<'END'
duration: 2 s
nodes: {count: 1, command: sleep 9}
clients:
  - user: root
    command: cd /proc/sys/net/ipv4; echo 127 >tcp_keepalive_probes && ! echo 128 >tcp_keepalive_probes
END
run 0
