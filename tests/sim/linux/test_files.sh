#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# What programs see of the host, the files that a scenario gives them, and what
# they find again after a restart.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

# The host: nothing can be changed, and nothing undeclared is seen.
mkdir shared
echo declared >shared/file
echo undeclared >secret
ln -s ../secret shared/up
ln -s "$folder/secret" shared/absolute
cat >s.yaml <<END
duration: 1 s
nodes:
  count: 1
  share: {shared: shared, $folder/shared: shared}
  command: |
    exec 2>&1
    cat shared/file
    for try in 'echo x >shared/file' 'echo x >>$folder/shared/file' \\
        'exec 4<shared/file; echo x >/dev/fd/4' \\
        'echo x >shared/new' 'rm -f shared/file' 'mv shared/file moved' \\
        'truncate -s 0 shared/file' 'chmod 0 shared/file' 'touch shared/file' \\
        'mkdir shared/folder' 'ln shared/file twin' 'mv shared other' \\
        'cat shared/up' 'cat shared/absolute' 'cat shared/../secret' \\
        'cat $folder/secret' 'cat $folder/shared/../secret' \\
        'ls /etc/apt' 'ls /usr/local/lib' 'ls /root'; do
        if sh -c "\$try"; then echo "allowed: \$try"; fi
    done
    echo listed \$(ls $folder)
    echo own >$folder/secret
    stat -c 'facts %u %a %h %Y' shared/file
END
before=$(ls -lR --full-time shared secret && cat shared/file secret)
run 0
printed '\| declared$'
printed 'listed shared$'
printed 'facts 0 644 1 946684800$'
printed_times 0 'allowed|undeclared'
[ "$before" = "$(ls -lR --full-time shared secret && cat shared/file secret)" ] ||
    fail "the host's files have changed"

# Initial files are there at once, and only on an empty disk. All kinds of
# entries outlast a kill, a power loss and a halt. /tmp outlasts no power loss.
mkdir -p tree/deep
echo copied >tree/deep/file
ln -s deep/file tree/link
head -c 5000000 /dev/urandom >tree/large
for model in ext4 strict; do
    cat >s.yaml <<END
duration: 9 s
disk: {model: $model}
nodes:
  count: 1
  copy: [tree]
  texts: {etc/name: \$NODE_NAME}
  command: |
    echo found \$(cat etc/name tree/link /tmp/file 2>/dev/null)
    if [ ! -e /var/lib/new ]; then
        echo more >>tree/link; echo lost >/tmp/file; rm etc/name
        mkdir -p old/sub; mv tree/large old/sub; mv old /var/lib/new
        ln tree/deep/file /data/twin; chmod 600 /data/twin; mkfifo pipe
        truncate -s 9999999 holes; echo x >replaced; mv holes replaced
        touch -d @1234 replaced
    fi
    echo state \$(find . /var/lib /data -printf '%p %y %m %n %s %l\\n' | sort | cksum) \\
        \$(cat /var/lib/new/sub/large | cksum) \$(stat -c %Y replaced; cksum <replaced)
    sleep 1; sync; sleep 9
faults:
  budget: none
  beyond_budget: true
  timed:
    - {at: 500 ms, kind: kill, nodes: n1, for: 100 ms}
    - {at: 3 s, kind: crash, nodes: n1, for: 100 ms}
    - {at: 5 s, kind: disk-wipe, nodes: n1}
    - {at: 6 s, kind: crash, nodes: n1, for: 100 ms}
END
    run 0
    printed_times 2 'found n1copied$'
    printed_times 1 'found copied more lost$'
    printed_times 1 'found copied more$'
    printed_times 4 "state .* $(cksum <tree/large) 1234 "
    [ "$(sed -n 's/.*| state//p' run/output.txt | sort -u | wc -l)" -eq 1 ] ||
        fail "$model: the files differ after a restart: $(cat run/output.txt)"
done

run 2 --set disk.size=1MiB
grep -q 'disk.size is too small' stdout || fail "$(cat stdout)"

# After random changes, a power loss leaves some tree, and the same after a sync.
compile "$srcdir/tests/sim/linux/programs/shuffle.c" shuffle
for model in ext4 strict; do
    cat >s.yaml <<END
duration: 20 s
disk: {model: $model, sync: 10 us, jitter: 0 s}
nodes:
  count: $(sample_or_all 2 20)
  command: |
    show() {
        echo \$1 \$(find . -printf '%p %y %m %n %s %l\\n' |
            sort | cksum) \$(find . -type f | sort | xargs -r cat | cksum)
    }
    cd /data; show found; ~/shuffle \$NODE\$(date +%s) >/dev/null; show left
    [ -e ~/synced ] || { touch ~/synced; sync; }; sleep 9
  share: [shuffle]
faults:
  budget: none
  timed:
    - {at: 2 s, kind: crash, nodes: all, for: 1 ms}
    - {at: 4 s, kind: crash, nodes: all, for: 1 ms}
    - {at: 4010 ms, kind: crash, nodes: all, for: 1 s}
END
    run 0
    [ "$(sed -n 's/.* \(node [0-9]* |\) \(left\|found\)/\1/p' run/output.txt |
        sort -s -k2,2n | awk '++n[$2] == 2 || n[$2] == 3' | uniq -u)" = '' ] ||
        fail "$model: synced files have changed: $(cat run/output.txt)"
    printed '5\.[0-9]*\] node 1 \| left'
done

# Holes take no space and no memory, also after a power loss. Reserved space
# stays taken. A truncation survives whole or not at all.
cat >s.yaml <<'END'
duration: 2 s
disk: {size: 8 MiB}
nodes:
  count: 12
  command: |
    put() { printf $2 | dd of=big seek=$1 bs=1 conv=notrunc status=none; }
    get() { dd if=big skip=$1 bs=1 count=3 status=none; }
    if [ ! -e big ]; then
        put 0 one; put 1T two; put 2T end; fallocate -o 1T -l 4M log; sync
        truncate -s 2 big
    else
        echo found $(get 0; get 1T; get 2T) $(du -m big log)
    fi 2>/dev/null
    sleep 9
faults: {budget: none, timed: [{at: 1 s, kind: crash, nodes: all, for: 1 ms}]}
END
run 0
printed 'found on '
printed 'found onetwoend '
printed_times 12 'found (on|onetwoend) 1 big 4 log$'

# A node can have more files than the usual limit of descriptors.
cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  command: for i in $(seq 300); do echo >$i; done; echo wrote $(cat * | wc -l)
END
# shellcheck disable=SC3045  # dash has it
(ulimit -S -n 200 && run 0)
printed 'wrote 300$'

# Nor does the hard limit change a run, from the start or from a snapshot.
cat >s.yaml <<'END'
duration: 3 s
shared_start: {until: ready}
nodes:
  count: 1
  log: {ready: written, violation: wrong}
  command: |
    all="$(seq 200) $(seq -f /tmp/%g 200)"
    for i in $all; do echo $i >$i; done; echo written; sleep 2
    for i in $all; do echo more >>$i; done
    [ "$(cat $all)" = "$(printf '%s\nmore\n' $all)" ] || echo wrong
    truncate -s 2 199; rm 198; : >197; echo left $(cat 19[6-9]); sleep 9
faults: {start: 1 s, random: [{kind: pause, every: 200 ms, for: 1 ms}]}
END
digests() {
    expect 0 "$seedbed" sweep s.yaml --seeds 1..4 --jobs 1 --out "$1"
    says 'saved the start'
    sqlite3 "$1/results.sqlite" 'select digest from runs order by seed' >"$1.txt"
}
digests many
# shellcheck disable=SC3045
(ulimit -n 300 && digests few && run 0)
printed 'left 196 more 19$'
cmp many.txt few.txt || fail "the limit of descriptors changes runs"
