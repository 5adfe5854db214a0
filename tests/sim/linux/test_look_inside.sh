#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# replay --exec and --copy, and the key keep.
# shellcheck disable=SC2154,SC2016  # see commands.sh; $ is for the nodes
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

requires perl
cat >s.yaml <<'END'
duration: 5 s
nodes:
  count: 2
  variables: {COLOUR: red}
  texts:
    serve: |
      $SIG{USR1} = sub { warn "my stacks\n" };
      socket S, 2, 1, 0; setsockopt S, 1, 2, 1;
      bind S, pack "SnNx8", 2, 7000, 0; listen S, 5;
      while (accept C, S) { print C "I am $ENV{NODE}\n"; close C }
  command: |
    echo started >>starts; sync; echo unsynced >/tmp/memory
    perl serve & while :; do echo >>ticks; sleep 0.5; done
clients: [{start: 1 s, command: echo done >report}]
faults:
  timed:
    - {at: 1.2 s, kind: pause, nodes: n1, for: 0.6 s}
    - {at: 2.2 s, kind: kill, nodes: n1, for: 0.6 s}
    - {at: 3.2 s, kind: crash, nodes: n1, for: 0.6 s}
    - {at: 4.2 s, kind: crash, nodes: c3, for: 10 s}
END
run 0
cp -r run before

# EXIT-CODE TIME HOST SCRIPT
inside() {
    expect "$1" "$seedbed" replay run --until "$2" --exec "$3" -- bash -c "$4"
}
prints() {
    [ "$(tr '\n' ' ' <stdout)" = "$1 " ] || fail "expected '$1': $(cat stdout)"
}
noted() {
    grep -qF -- "$1" stderr || fail "stderr lacks '$1': $(cat stderr)"
}

inside 7 1.1 2 'echo $COLOUR $NODE $PWD; wc -l <ticks; echo oh >&2; exit 7'
prints 'red 2 /home/node 3'
noted '[node 2 at 1.100000000 s]'
noted oh
inside 0 1.1 2 'kill -USR1 $(pgrep -x perl); sleep 1'
noted 's: the node prints] my stacks'
inside 139 1.1 2 'kill -SEGV $$'
expect 127 "$seedbed" replay run --until 0 --exec 1 -- absent
# No fault begins, and the run's end does not count.
inside 0 1.1 1 'sleep 6; cat starts /tmp/memory - </dev/tcp/n2/7000'
prints 'started unsynced I am 2'
# Faults in force end as planned, and the command outlives the restart.
inside 0 1.6 1 'wc -l <ticks; cat </dev/tcp/n1/7000; wc -l <ticks'
says '^3$'
says '^I am 1$'
noted 'in force: pause n1]'
noted '[1.800000000 s: the pause ends]'
for case in '2.3 unsynced' '3.3 lost'; do
    inside 0 "${case% *}" 1 'cat /tmp/memory || echo lost; wc -l <starts
        cat </dev/tcp/n2/7000; sleep 1; cat </dev/tcp/n1/7000'
    says "^${case#* }\$"
    [ "$(sed 1,2d stdout | tr '\n' ' ')" = 'I am 2 I am 1 ' ] || fail "$case"
done
prints 'lost 2 I am 2 I am 1'
# A client before its start, after its end, and without power.
inside 0 0.5 c3 'ls; sleep 1; cat report'
prints 'done'
inside 0 2 3 'cat report'
inside 0 9 3 'echo $CLIENT'
noted 'the end of the run; in force: crash c3]'

expect 124 "$seedbed" replay run -q --until 1 --limit 2 --exec 1 -- sleep 3
complains 'seedbed replay: the command has not ended after 2 s of virtual time; --limit gives it longer'
head -c 300000 "$seedbed" >bytes
"$seedbed" replay run -q --until 0.1 --exec 1 -- cat /dev/stdin <bytes >echoed
cmp bytes echoed
[ "$("$seedbed" replay run -q --until 0.1 --exec 1 -- yes | head -1)" = y ]

# No virtual time passes while the shell waits for a line.
(echo 'a=$EPOCHREALTIME' && sleep 0.3 &&
    echo 'echo $((${EPOCHREALTIME/.} - ${a/.} < 1000))') |
    "$seedbed" replay run -q --until 0.1 --exec 1 >stdout
prints 1
if available script; then
    # Ctrl-C ends the command, and not the shell.
    mkfifo keys
    SHELL=/bin/sh script -qec "'$seedbed' replay run --until 0.1 --exec 1" \
        /dev/null <keys >stdout &
    exec 4>keys
    # KEYS PATTERN
    type_until() {
        printf '%b' "$1" >&4
        wait_until grep -q "$2" stdout
    }
    type_until '' 'node@n1\|bash-'
    type_until 'sh -c "tty; exec sleep 1d"\r' /dev/pts/0
    type_until '\003' '\^C'
    type_until 'exit $?\r' exit
    expect 130 wait $!
    exec 4>&-
fi
diff -r run before

expect 0 "$seedbed" replay run --until 3.3 --copy n1 --out got -- '[^x][a-z]a*' /etc/hosts /proc/meminfo
[ "$(wc -l <got/home/node/starts)" -eq 2 ]
grep -q n2 got/etc/hosts
grep -q MemTotal got/proc/meminfo
expect 1 "$seedbed" replay run -q --until 1 --copy 1 --out got -- absent
complains '/home/node/absent: Cannot stat: No such file or directory'

for words in '--exec 4' '--exec 1 --json' '--copy 1 -- x' '--limit 1' \
    '--exec 1 --limit x' '--exec=' '--exec nobody:1'; do
    # shellcheck disable=SC2086
    expect 254 "$seedbed" replay run $words
    [ "$(wc -l <stderr)" -eq 1 ] || fail "$words: $(cat stderr)"
done
sed -i s/red/blue/ run/scenario.yaml
sed -i s/1.2/1.3/ run/plan.yaml
expect 255 "$seedbed" replay run --exec 1 -- echo ran
noted DIFFERENT
says_not ran

# Files are kept as they are at the violation, and change no digest.
long=$(printf %0120d 7)
mkdir outside
cat >s.yaml <<END
nodes:
  count: 1
  copy: [bytes]
  command: |
    mkdir -p d/$long d/empty; mv bytes "d/$long/a 'b'"; mkfifo d/pipe
    ln d/$long/* d/hard; ln -s $folder/outside d/link; ln -s $long/$long d/far
    truncate -s 1M d/zeros; echo early >/tmp/log; sleep 1; echo late >/tmp/log
clients: [{command: echo x >report; sleep 0.5; exit 1}]
END
run 1 --json
grep -oE '"digest" ?: ?"[0-9a-f]+"' stdout >digest
run 1 --json --set 'nodes.keep=[d, /tmp/l*, absent]' --set 'clients.0.keep=[report]'
grep -qFf digest stdout
d=run/kept/n1/home/node/d
cmp bytes "$d/$long/a 'b'"
cmp bytes $d/hard
head -c 1048576 /dev/zero | cmp - $d/zeros
[ -d $d/empty ]
[ "$(readlink $d/far)" = "$long/$long" ]
[ "$(cat run/kept/n1/tmp/log run/kept/c2/home/node/report)" = 'early
x' ]
grep -q absent run/kept/n1.txt
expect 1 "$seedbed" replay run
# A link of the node or of the target leads nowhere.
echo mine >outside/file
mkdir -p linked/tmp
ln -s "$folder/outside/file" linked/tmp/log
ln -s "$folder/outside" linked/etc
expect 255 "$seedbed" replay run --copy 1 --out linked -- /tmp/log /etc/hosts
noted 'cannot write etc/hosts in linked'
[ "$(cat outside/* linked/tmp/log | tr '\n' ' ')" = 'mine early ' ]
nothing_left
