#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The kernel outlives its processes, and goes on while they are paused.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# Each start prints the earlier starts that /tmp and shared memory know of.
cat >s.yaml <<'YAML'
duration: 9 s
nodes:
  count: 1
  command: . ./start
  versions: {new: . ./start; echo new}
  texts:
    start: |
      if kill -0 "$(cat /run/pid)"; then echo stale; fi 2>/dev/null
      echo $$ >/run/pid; printf x >>/tmp/starts
      echo $(cat /tmp/starts; echo; cut -d. -f1 /proc/uptime
             perl -e 'print 0 + shmget 0, 1, 0600')
      [ "$(cat /tmp/starts)" = xxx ] || { printf leads; sleep 99; }
  log: {violation: stale}
faults:
  timed:
    - {at: 0.5 s, kind: kill, nodes: n1, for: 0.6 s}
    - {at: 2 s, kind: stop, nodes: n1, for: 0.1 s}
    - {at: 3.1 s, kind: upgrade, nodes: n1, program: new}
    - {at: 4 s, kind: pause, nodes: n1, for: 3 s}
    - {at: 4 s, kind: stop, nodes: n1, for: 0.1 s, amount: 1.1 s}
    - {at: 6 s, kind: kill, nodes: n1, for: 2 s}
    - {at: 7 s, kind: crash, nodes: n1, for: 0.1 s}
YAML
# The crash hits a node that the last kill keeps down.
run 0 --set 'expect.may_idle=[faults.timed.6]'
[ "$(sed -n 's/.*| x/x/p' run/output.txt | tr '\n' ,)" = \
    'x 0 0,xx 1 1,xxx 2 2,xxxx 3 3,xxxxx 5 4,x 0 0,' ] || fail "$(cat run/output.txt)"
expect 0 "$seedbed" verify s.yaml
# The half line of a killed node gives it no role.
run 2 --set nodes.log.leader=leads --set 'faults.timed=[{at: 0.5 s, kind: kill, nodes: n1}]'
grep -q 'no line matches nodes.log.leader' stdout || fail "a killed node leads"

# command, faults, options
meets() {
    printf 'duration: 5 s\nfaults: {beyond_budget: true, timed: [%s]}\n' "$2" >s.yaml
    printf 'nodes:\n  count: 1\n  command: |\n    %s\n' "$1" >>s.yaml
    shift 2
    run 0 "$@"
}
kill='{at: 2 s, kind: kill, nodes: n1, for: 1 s}'
meets 'echo begun' "$kill" --set 'nodes.restart=2.5 s'
printed_times 2 begun
printed '^\[  3\.0.*begun'
# A start waits for a killed process that waits for the disk.
meets 'echo begun; sleep 1; sync; echo synced' \
    "{at: 0.5 s, kind: disk-slow, nodes: n1, amount: 3 s}, $kill"
printed '^\[  4\.0.*begun'
printed_times 0 synced
# That also holds if another thread of the process waits.
cat >threads.pl <<'END'
use threads;
use IO::Handle;
threads->create(sub { open my $file, '>', 'f'; print $file 1; $file->flush; $file->sync });
sleep 9;
END
meets 'echo begun; sleep 1; perl threads.pl' \
    "{at: 0.5 s, kind: disk-slow, nodes: n1, amount: 3 s}, $kill" --set 'nodes.share=[threads.pl]'
printed '^\[  4\.0.*begun'
# The page cache keeps the bytes of a failed sync, but hides no damage.
meets 'cat f; sleep 1; echo new >f; sync f; sleep 9' \
    "{at: 0.5 s, kind: disk-eio, nodes: n1}, $kill"
printed '\| new$'
meets '[ -e f ] || { echo good >f; sync; }; echo good | cmp - f; sleep 9' \
    "$kill, {at: 2.5 s, kind: disk-bit-flip, nodes: n1}"
printed '^\[  3\..*differ'

# A supervisor recognises a process by its name, owner, state and start time.
cat >recognise <<'END'
sleep 9 &
now=$(date +%s)
sleep 0.1; kill -STOP $!; sleep 0.1
booted=$(sed -n 's/^btime //p' /proc/stat)
echo $(cat /proc/$!/comm; grep -E '^(State|Uid)' /proc/$!/status) \
    $((booted + $(cut -d' ' -f22 /proc/$!/stat) / 100 - now))
END
meets 'sleep 0.5; sh recognise' "$kill" --set 'nodes.share=[recognise]'
printed_times 2 '\| sleep State: T \(stopped\) Uid:( 1000){4} -?[01]$'

requires /usr/bin/python3
# A pause acts as SIGSTOP and SIGCONT: it ends epoll_wait(), but no sleep.
cat >paused.py <<'END'
import ctypes
c = ctypes.CDLL(None, use_errno=True)
print("epoll", c.epoll_wait(c.epoll_create(1), bytes(12), 1, -1), ctypes.get_errno())
END
meets 'trap "echo continued" CONT; python3 paused.py & sleep 4' \
    '{at: 2 s, kind: pause, nodes: n1, for: 1 s}' --set 'nodes.share=[paused.py]'
printed '^\[  3\.0.*epoll -1 4$'
printed '^\[  4\.0.*continued'

cat >server.py <<'END'
import mmap, os, socket, sys, time
if os.path.exists("table"):
    sys.exit(print("found", open("table").read()))
table = open("table", "w+")
table.truncate(3)
view = mmap.mmap(table.fileno(), 3)
listener = socket.create_server(("", 7000))
answered, unread = listener.accept()[0], listener.accept()[0]
time.sleep(1)
answered.send(b"answer")
time.sleep(0.01)
view[:] = b"new"
unread.recv(9)
END
cat >client.py <<'END'
import os, socket, time
def fault(text):
    assert os.system(f"seedbed-fault '{text}'") == 0
def connect():
    return socket.create_connection(("n1", 7000), 3)
def fails(error, action, *arguments):
    try:
        action(*arguments)
    except error:
        return True
time.sleep(1)
answered, unread = connect(), connect()
time.sleep(0.5)
if os.environ["CASE"] == "pause":
    time.sleep(1)
    fault("kind: pause, nodes: n1")
    unread.send(b"unread")
    assert fails(TimeoutError, connect().sendall, bytes(16 << 20))
    fault("kind: kill, nodes: n1, for: 1 s")
    assert fails(ConnectionResetError, unread.recv, 9)
    assert fails(ConnectionRefusedError, connect)
else:
    fault("kind: partition, nodes: n1, to: c2, for: 1500 ms")
    time.sleep(1)
    fault("kind: kill, nodes: n1, for: 5 s")
assert answered.recv(9) == b"answer" and answered.recv(9) == b""
fault("kind: kill, nodes: c2, for: 9 s")
END
cat >s.yaml <<'YAML'
duration: 30 s
network: {links: delay 1ms}
nodes: {count: 1, command: python3 server.py, share: [server.py]}
clients:
  - command: if mkdir /tmp/once; then python3 client.py; fi
    share: [client.py]
YAML
for case in pause partition; do
    run 0 --set clients.0.variables.CASE=$case
    printed 'found new'
done
