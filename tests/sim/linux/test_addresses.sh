#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# IPv6, groups, options, netlink, and addresses that move between hosts.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
. "$srcdir/tests/sim/linux/linux.sh"
requires /usr/bin/python3 /bin/ip
here=$srcdir/tests/sim/linux/network
cd "$folder"

cp "$here/one_host.py" "$here/monitor.py" .
set_up='ip link add eth0 type veth peer name wire
for name in lo eth0 wire; do ip link set $name up; done
ip address add 10.0.0.2/16 dev eth0
ip address add fd00::2/64 dev eth0 nodad'
if unshare -rn sh -ec "$set_up" 2>/dev/null; then
    expect 0 unshare -rn sh -ec "$set_up; /usr/bin/python3 -S one_host.py"
    expect 0 unshare -rn sh -ec "$set_up; /usr/bin/python3 -S monitor.py"
else
    skip_part "cannot make a network namespace"
fi
cat >one.yaml <<'END'
nodes: {count: 1, command: sleep 99}
clients:
  - {user: root, command: python3 -S one_host.py, share: [one_host.py]}
  - {command: python3 -S monitor.py, share: [monitor.py]}
expect: {may_idle: [clients.0]}  # It only talks to its own host.
END
expect 0 "$seedbed" run one.yaml --out run

expect 0 "$seedbed" run "$here/floating.yaml" --out run --trace text --capture pcapng
grep '"digest"' run/run.json >digest
expect 0 "$seedbed" run "$here/floating.yaml" --out run --workers 2 --isolation process
grep -qFf digest run/run.json || fail "another digest with two workers"

# A split brain: n1 keeps the address. Scripts follow n2's announcement.
cp "$here/floating.py" .
cat >split.yaml <<'END'
duration: 20 s
network: {links: delay 1ms}
nodes:
  groups:
    - {count: 2, user: root, command: KEEPS=1 python3 -S floating.py, share: [floating.py]}
    - {count: 1, program: echo}
clients:
  - start: 1 s
    script: |
      send("10.0.0.100:7000", "one")
      assert(receive("1 s", ":7000") == "n1")
      local old = assert(connect("10.0.0.100:7000"))
      assert(old:read():match("^n1"))
      sleep("10 s")
      assert(connect("10.0.0.100:7000"):read():match("^n2"))
      assert(select(2, old:read(1, "1 s")) == "reset")
      send("10.0.0.100:7000", "one")
      assert(receive("1 s", ":7000") == "n2" and not receive("1 s", ":7000"))
  - {start: 12 s, script: 'assert(connect("10.0.0.100:7000", "1 s"):read())'}
END
expect 0 "$seedbed" run split.yaml --out run

cat >refused.yaml <<'END'
nodes:
  count: 1
  command: python3 -Sc 'import socket as s; s.create_server(("::1", 80), family=10).accept()'
clients: [{start: 1 s, script: 'assert(connect("n1:80"))'}]
END
expect 1 "$seedbed" run refused.yaml --no-out
says '10.0.0.1:80; n1 listens on .::1.:80'
