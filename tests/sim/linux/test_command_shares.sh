#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Shared files are stored once, and compiled Python modules are used.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

export XDG_CACHE_HOME="$folder/cache"
cache=$XDG_CACHE_HOME/seedbed/files
mkdir env
seq 200000 >env/large
echo one | tee env/data >env/tool
chmod +x env/tool
echo '{nodes: {count: 1, share: [env], command: cat env/data; ls -l env}}' >s.yaml

# folder: runs into it, and compares the copy with the original.
store() {
    expect 0 "$seedbed" run s.yaml --out "$1/run"
    diff -r env "$1/run/declared/1/env" || fail "$1 has a wrong copy"
    [ -x "$1/run/declared/1/env/tool" ] || fail "$1 has lost a mode"
}
inode() {
    stat -c %i "$1/declared/1/env/$2"
}
replays() {
    expect 0 "$seedbed" replay "$1"
    says '^the same'
}

sleep 2 # the times of younger files are not trusted
store a
store b
[ "$(inode a/run large)" = "$(inode b/run large)" ] || fail "stored twice"
[ "$(stat -c %h env/large)" -eq 1 ] || fail "the original has a link"

# An edit that keeps inode, size and time reaches only the next folder.
touch -r env/data time
echo two >env/data
touch -r time env/data
sleep 2
store c
grep -qx one a/run/declared/1/env/data || fail "a stored run has changed"

# A damaged copy and a damaged note are only misses.
chmod u+w c/run/declared/1/env/data
echo bad >c/run/declared/1/env/data
chmod u-w c/run/declared/1/env/data
for note in "$cache"/*.note; do
    printf 12345678 | dd of="$note" bs=8 seek=1 conv=notrunc status=none
done
store d
[ "$(grep copied c/run/host_files.txt)" = "$(grep copied d/run/host_files.txt)" ] ||
    fail "a damaged note was used"

# A link to a copy that a run uses is no change of that file.
since=$(date +%s%N)
store e
expect 0 env SEEDBED_FILES_SINCE="$since" "$seedbed" run d/run/scenario.yaml --no-out --json
says_not declared/

# A cache that is too full loses entries.
truncate -s 5G "$cache/old"
rm "$cache/used"
echo three >env/data
store f
[ ! -e "$cache/old" ] || fail "the cache has no limit"

# Without a cache, neighbours still share their copies.
rm -r cache
: >cache
: >"$TMPDIR/seedbed-cache-$(id -u)"
expect 0 "$seedbed" run s.yaml --out a/other
[ "$(inode a/run large)" = "$(inode a/other large)" ] || fail "stored twice"
rm cache
tar cf run.tar -C a run
rm -rf a b c d e f env
tar xmf run.tar
replays run

requires /usr/bin/python3
mkdir lib
for module in kept edited; do echo 'answer = 1' >lib/$module.py; done
touch -d '2020-01-01 00:00:00.1' lib/*.py
/usr/bin/python3 -m compileall -q lib
touch -d '2020-01-01 00:00:00.2' lib/__pycache__/*
# Python itself would miss this edit: the size and the second stay the same.
echo 'answer = 2' >lib/edited.py
touch -d '2020-01-01 00:00:00.3' lib/edited.py
cat >s.yaml <<'YAML'
nodes:
  count: 1
  share: [lib]
  command: cd lib; python3 -Svc 'import kept, edited; print("sum", kept.answer + edited.answer)'
YAML
run 0
printed 'kept.*pyc matches'
printed 'sum 3$'
cp -r run moved
rm -r lib
replays moved

# The stored module fits no other source.
cp -r run/declared/1/lib lib
rm -f lib/kept.py
echo 'answer = 5' >lib/kept.py
run 0
printed 'sum 7$'

# Ignored modules are used in the same way, whether they are stored or withheld.
rm -rf lib/__pycache__
touch -d 2020-01-01 lib/*.py
/usr/bin/python3 -m compileall -q lib
echo lib >.gitignore
expect 0 "$seedbed" run s.yaml --out unread --set nodes.command=true
! grep -r answer unread/declared || fail "an unread module is stored"
run 0
cp run/scenario.yaml unread
expect 0 "$seedbed" run unread/scenario.yaml --out later
cmp run/output.txt later/output.txt
printed 'kept.*pyc matches'
rm -r lib
replays run
says_not changed
replays later
