#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
#
# Starts a Slurm cluster of three nodes, runs a command, and ends the cluster.
#
#     cluster.sh COMMAND...
#
# It needs root. The cluster has its own configuration, its own processes, and a
# network with only the loopback interface. So it cannot meet a real cluster.
# The command finds the process of node N in $SLURM_TEST/nN.pid. If that is
# killed, all processes of the node die at once.
set -eu
PATH=$PATH:/usr/sbin:/sbin

if [ $$ != 1 ]; then
    SLURM_TEST=$(mktemp -d)
    export SLURM_TEST
    trap 'rm -rf "$SLURM_TEST"' EXIT
    trap 'exit 130' INT TERM HUP
    unshare --net --pid --kill-child --mount-proc sh "$0" "$@"
    exit
fi

ip link set lo up
# The C library resolves no address if the machine has only 127.0.0.1.
ip address add 127.0.0.2/8 dev lo

here=$SLURM_TEST
chmod 755 "$here"
mkdir "$here/state"
SLURM_CONF=$here/slurm.conf
export SLURM_CONF
cat >"$SLURM_CONF" <<END
ClusterName=seedbed
SlurmctldHost=$(hostname -s)(127.0.0.1)
SlurmUser=root
AuthType=auth/munge
AuthInfo=socket=$here/munge.socket
StateSaveLocation=$here/state
SlurmdSpoolDir=$here/spool-%n
SlurmctldPidFile=$here/slurmctld.pid
SlurmdPidFile=$here/slurmd-%n.pid
MailProg=/bin/true
MpiDefault=none
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_interval=1,batch_sched_delay=0
SlurmdParameters=config_overrides
SlurmdTimeout=15
NodeName=n[1-3] NodeHostname=localhost NodeAddr=127.0.0.1 Port=[7001-7003] CPUs=1
PartitionName=night Nodes=n[1-3] Default=YES
END

(umask 077 && head -c 128 /dev/urandom >"$here/munge.key")
munged --force --socket "$here/munge.socket" --key-file "$here/munge.key" \
    --pid-file "$here/munge.pid" --seed-file "$here/munge.seed" \
    --log-file "$here/munge.log"
slurmctld -D >"$here/slurmctld.log" 2>&1 &
for node in n1 n2 n3; do
    unshare --pid --kill-child --mount-proc slurmd -D -N $node \
        >"$here/$node.log" 2>&1 &
    echo $! >"$here/$node.pid"
done

tries=0
until [ "$(sinfo --noheader --format='%D %t' 2>/dev/null)" = '3 idle' ]; do
    tries=$((tries + 1))
    if [ $tries = 60 ]; then
        echo "cluster.sh: Slurm does not start" >&2
        tail -n 20 "$here"/*.log >&2
        exit 255
    fi
    sleep 0.5
done
"$@"
