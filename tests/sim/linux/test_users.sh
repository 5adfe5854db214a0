#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The key `user`: credentials, owners, changes of the system's files, and the
# clock. With TEST_NATIVE_ROOT=1, root also tries two programs on real Linux.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

compile "$srcdir/tests/sim/linux/root/credentials.c" credentials
compile "$srcdir/tests/sim/linux/root/real_time.c" real_time
if [ -n "${TEST_NATIVE_ROOT:-}" ]; then
    mkdir -m 755 real
    (cp credentials real && cd real && ./credentials && ../real_time) || fail "Linux differs"
fi
find /var/lib -maxdepth 2 -perm /o=rwx -type d,l -print -perm -o=rx -o -prune >of-packages
cat >s.yaml <<'END'
duration: 100 s
nodes: {count: 1, user: daemon, command: id; touch /var/lib/own; sleep 999}
clients:
  - {user: root, copy: [credentials, real_time], command: ./credentials && ./real_time}
  - {user: 4711, command: 'id; touch own && ! touch /etc/new'}
  - {user: root, share: [of-packages], command: xargs -d '\n' ls -d <of-packages >/dev/null}
  - command: id; ! test -e /etc/pam.d
  - user: root
    command: |
      set -e
      su -s /bin/sh -c 'echo su $(id -u)' daemon
      runuser -u daemon -- sh -c 'echo runuser $(id -u); ! cat /etc/shadow'
      setpriv --reuid 1 --regid 1 --init-groups sh -c 'echo setpriv $(id -u)'
      start-stop-daemon -S -p /run/none -c daemon -a /bin/sh -- -c 'echo ssd $(id -u)'
      echo passwords $(cut -d: -f2 /etc/shadow | sort -u | tr '*' -)
      echo people $(awk -F: '$3 >= 1000 && $3 < 60000 {print $1}' /etc/passwd)
      cat /usr/lib/tmpfiles.d/*.conf | while read -r type path rest; do
          case $type$path in *systemd* | *%*) ;; [dD]/run/*) test -d $path ;; esac
      done
      echo private $(find /etc -type f ! -perm -o=r) $(find /var -type f)
END
run 0
printed 'uid=1\(daemon\) gid=1\(daemon\) groups=1'
printed 'uid=4711 gid=4711'
printed 'uid=1000\(node\)'
printed_times 4 '(su|runuser|setpriv|ssd) 1$'
printed 'passwords -$'
printed 'people node$'
printed 'private /etc/shadow$'
expect 254 "$seedbed" run s.yaml --no-out --set nodes.user=no-such-user
grep -q 'found "no-such-user", expected root' stderr || fail "$(cat stderr)"

# Changes outlast a power loss. A file whose change is lost keeps its old bytes.
# Even root cannot change a shared file in its folder.
echo shared >shared
for model in ext4 strict; do
    cat >s.yaml <<END
duration: 4 s
disk: {model: $model}
nodes:
  count: 1
  user: root
  share: [shared]
  command: |
    set -e
    if [ ! -e /opt/x ]; then
        if echo x >shared; then exit 1; fi
        echo '1.2.3.4 added' >>/etc/hosts; echo added >>/etc/debian_version
        useradd -r -u 777 added; install -d -o added -g 5 -m 2750 /opt/x
        mv /etc/pam.d /opt/x; rm /opt/x/pam.d/su; chown 9 /etc/shells
        mknod /opt/x/zero c 1 5; sync
        echo lost >>/etc/login.defs
    fi
    test ! -e /etc/pam.d -a ! -e /opt/x/pam.d/su -a -s /opt/x/pam.d/other
    echo state \$(tail -qn1 /etc/hosts /etc/debian_version) \\
        \$(stat -c '%U %g %a' /opt/x; stat -c %u /etc/shells; stat -c %T /opt/x/zero) \\
        \$(head -c $(wc -c </etc/login.defs) /etc/login.defs | cksum)
    sleep 9
faults:
  budget: none
  timed:
    - {at: 1 s, kind: crash, nodes: n1, for: 100 ms}
    - {at: 2 s, kind: crash, nodes: n1, for: 100 ms}
END
    run 0
    printed_times 3 "state 1.2.3.4 added added added 5 2750 9 5 $(cksum </etc/login.defs)"
done

# Shared files in /etc and /var can change, also in the replay of a run folder.
mkdir -p packaged/inner
echo old | tee packaged/inner/kept >packaged/gone
cat >s.yaml <<'END'
duration: 2 s
nodes:
  count: 1
  user: root
  share: {/var/lib/packaged: packaged, /etc/shadow: shared}
  command: |
    set -e; cd /var/lib/packaged
    [ ! -e gone ] || { rm gone; echo new >>inner/kept; sync; echo changed; }
    echo state $(ls; cat inner/kept; stat -c '%a %g' /etc/shadow); sleep 9
faults: {budget: none, timed: [{at: 1 s, kind: crash, nodes: n1, for: 100 ms}]}
END
run 0
printed_times 1 'changed$'
printed_times 2 "state inner old new $(stat -c %a /etc/shadow) "
[ "$(cat packaged/inner/kept)" = old ] || fail "the host's file has changed"
expect 0 "$seedbed" run s.yaml --out kept
expect 0 "$seedbed" replay kept

compile "$srcdir/tests/sim/linux/root/clock.c" clock
cat >s.yaml <<'END'
duration: 120 s
nodes: {count: 1, user: root, command: ./clock && echo done}
faults: {timed: [{at: 1 s, kind: clock-step, nodes: n1, amount: 3600 s}]}
END
run 0
printed 'done$'
