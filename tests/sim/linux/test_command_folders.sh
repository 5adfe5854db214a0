#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Run folders of commands, and the verbs that repeat runs.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

mkdir -p work/lib/empty
cd work
printf '#!/bin/sh\nls -lA lib; cat lib/link; od -N4 /dev/urandom\n' >server
chmod +x server
echo one >lib/.data
ln -s .data lib/link
cat >s.yaml <<'YAML'
duration: 6 s
nodes:
  count: 1
  share: [lib]
  command: |
    ./server
    [ ! -e started ] || { echo cannot recover; exit 1; }
    touch started; sync; sleep 100
faults:
  timed:
    - {at: 1 s, kind: pause, nodes: n1, for: 0.5 s}
    - {at: 2 s, kind: kill, nodes: n1, for: 1 s}
YAML
run 1
grep -q ' used .*/cat$' run/host_files.txt || fail "$(cat run/host_files.txt)"
! grep ld.so.cache run/host_files.txt || fail "the run depends on all libraries"
expect 1 "$seedbed" replay run --print-trace
says 'call: \[pid [0-9]+\] execve\('
says 'exit: \[pid [0-9]+\] .*cat ended with status 0$'
! grep -q changed "$folder/stderr" || fail "$(cat "$folder/stderr")"
expect 0 "$seedbed" verify s.yaml --set faults.timed=[] --set 'duration=1 s'
expect 1 "$seedbed" sweep s.yaml --seeds 1..3 --out sweep
says 'node-exit'

# Programs that differ only in their system calls have different digests.
digest() {
    expect 0 "$seedbed" run s.yaml --no-out --set faults.timed=[] --set "nodes.command=$1"
    grep digest "$folder/stdout"
}
[ "$(digest 'umask 1; kill -STOP $$')" != "$(digest 'umask 1; umask 1; kill -STOP $$')" ] ||
    fail "system calls are not in the digest"

# The folder has all that was declared.
echo two >lib/.data
expect 1 "$seedbed" replay run
says '/work/lib has changed since the run; a replay uses the stored copy$'
says '^the same: VIOLATED'
expect 1 "$seedbed" run s.yaml --out second
expect 1 "$seedbed" bisect run second
says 'declared/.*/\.data'
says 'event [0-9]+ at .* differs'
mv run ..
cd ..
rm -r work
expect 1 "$seedbed" replay run
says '^the same: VIOLATED'
says_not 'stored copy'
cp -r run damaged
rm damaged/declared/*/lib/.data
"$seedbed" replay damaged >"$folder/stdout" || :
says 'the stored copy damaged/declared/.*/lib has changed'
expect 0 "$seedbed" why run --futures 1
says "of them repeated from the start"
expect 0 "$seedbed" shrink run
[ "$(grep -c kind: run/shrunk/plan.yaml)" -eq 1 ] || fail "$(cat run/shrunk/plan.yaml)"
expect 1 "$seedbed" replay run/shrunk
says '^the same: VIOLATED'

# retest takes today's files, also for the copy of a copy that was moved.
expect 1 "$seedbed" retest run --repeat 1
says '/work/lib is gone, so its old copy was used'
mkdir work
echo 'exit 1' | tee work/one >work/two
echo '{nodes: {count: 1, command: sh one, share: [one]},
       clients: [{command: sh two, copy: [two]}]}' >work/s.yaml
expect 1 "$seedbed" run work/s.yaml --out plans
expect 1 "$seedbed" run plans/scenario.yaml --out plans/again
mv plans moved
echo true >work/one
expect 1 "$seedbed" retest moved --repeat 1
echo 'sleep 99' >work/one
echo true >work/two
expect 0 "$seedbed" retest moved --repeat 1

# A file of the system is only named.
sed -i 's|^[0-9a-f]* \(used .*/cat\)$|1 \1\n1 used /usr/bin/gone|' run/host_files.txt
expect 1 "$seedbed" replay run
says '/cat has changed since the run$'
says '^/usr/bin/gone, which the run used, is missing$'
expect 254 "$seedbed" replay run --program "$seedbed"

# So is a folder that a program has listed, but not one that it has only searched.
echo 'nodes: {count: 1, command: "echo /usr/share/*"}' >s.yaml
run 0
[ "$(grep -c ' listed ' run/host_files.txt)" -eq 1 ] || fail "$(cat run/host_files.txt)"
expect 0 "$seedbed" replay run
says_not 'has changed'
mkdir other
sed -i "s|listed /usr/share/|listed $PWD/other/|" run/host_files.txt
: >other/new-package
expect 0 "$seedbed" replay run
says '/other/ has changed since the run$'
