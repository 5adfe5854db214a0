#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A failure replays from its archive, and gives away no unread file or secret.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"
umask 022

# pattern, then paths: no file has it.
nowhere() {
    status=0
    grep -rE -- "$@" >"$folder/found" || status=$?
    [ $status = 1 ] || fail "found $1: $(cut -c 1-300 "$folder/found")"
}

expect 0 "$seedbed" list keys
for key in $(sed -n 's/^USED("compose", "\([^"]*\)".*/\1/p' \
    "$srcdir/sim/linux/compose/compose_keys.def" | xargs); do
    says "^ *compose\\.$key"
done

mkdir -p shop/modules shop/src/a/b shop/src/empty shop/vault elsewhere
cd shop
printf '%s\n' out modules/ '*.log' '!kept.log' '/src/**/deep' /top >.gitignore
printf '\357\273\277local\r\n' >src/.gitignore
mkdir .git
printf '[core]\n\texcludesFile = %s\n' "$folder/excludes" >.git/config
echo mine >"$folder/excludes"
ln -s src/a.log latest
for file in mine deploy.key modules/lazy src/a.log src/a/local src/deep src/a/b/deep vault/key; do
    echo "unread $file" >$file
done
for file in src/kept.log src/top src/modules "src/$(printf 'größe%0120d' 0)"; do
    echo plain >"$file"
done
seq 300000 >modules/large # so the cache is used
echo module >modules/used
echo own-content >modules/read.key
printf 'hush-file\351\n' >password
ln -s ../modules/used src/link
chmod go= deploy.key modules/read.key vault
cat >tests.sh <<'END'
#!/bin/sh
cd /app; busybox ls -lAR; cat src/link modules/read.key $MORE; env
echo 1..1; echo not ok 1 - postgres refuses $(cat /run/secrets/* /etc/own) "$API_KEY" $URL
END
chmod +x tests.sh
cat >compose.yaml <<'END'
services:
  postgres: {image: "box:1", command: [sh, -c, sleep 999, --requirepass, hush-option], init: true, restart: always}
  tests:
    image: box:1
    command: /app/tests.sh
    volumes: [".:/app:ro"]
    secrets: [token, password, {source: own, target: /etc/own}]
    environment:
      PGPASSWORD: postgres
      API_KEY: 'hush<&"\key'
      URL: postgres://app:hush-42-url@postgres/db
      OTHER: redis://:hush/slash@cache --password hush-word
secrets:
  token: {environment: TOKEN}
  own: {environment: OWN}
  password: {file: password}
END
export TOKEN=hush-token OWN=hush-own
expect 1 "$seedbed" sweep --tests tests --jobs 1 --repeat 2 --junit out/sweep.xml
says 'postgres refuses \*\*\*'
nowhere hush "$folder/stdout" "$folder/stderr"
run=$(echo out/compose/sweep/failures/*)
expect 0 "$seedbed" report out/compose/sweep
expect 1 "$seedbed" retest "$run" --jobs 1 --junit out/retest.xml
says_not hush
"$seedbed" test --tests tests --jobs 1 --repeat 0 --junit out/test.xml >out/said || :
nowhere 'hush|PGPASSWORD(=|: |: &quot;)postgres' out/said out/*.xml \
    out/compose/*/summary.json out/compose/*/report.html "$run/report.html"
for page in out/compose/sweep out/compose/test "$run"; do
    grep -q '<title>.*shop' "$page/report.html" || fail "the title of $page"
done
grep -q 'postgres://app:\*\*\*@postgres/db' "$run/report.html" || fail "too much is masked"

nowhere '^unread ' out "$XDG_CACHE_HOME/seedbed/files"
nowhere own-content "$XDG_CACHE_HOME"
[ "$(grep -rlx plain "$run/declared" | wc -l)" = 4 ] || fail "too much is withheld"
[ "$(stat -c %a "$run"/declared/*/shop/modules/read.key)" = 400 ] || fail "a key is public"

# A file of an image that is newer than its layer counts as damaged.
touch -d 2020-01-01 "$XDG_CACHE_HOME"/seedbed/images/layers/*/*
expect 0 "$seedbed" pack out/compose/sweep --images --with-secrets --out ../archives
expect 254 "$seedbed" pack "$run" --out compose.yaml
expect 254 "$seedbed" pack "$run" --out "$run/a.tar.gz"
expect 0 "$seedbed" pack "$run/" --with-secrets
[ "$(stat -c %a "$run.tar.gz")" = 600 ] || fail "an archive with a key is public"
mv "$run.tar.gz" ../elsewhere/bare.tar.gz
mv ../archives/*.tar.gz ../elsewhere/run.tar.gz

# A writable mount: only what the service reads is stored, and a power loss
# keeps both its changes and the files that it has only moved.
mkdir -p ../written/src
cd ../written
mkdir ../both
echo 'unread key' | tee src/key src/big src/over ../both/over >/dev/null
yes "$(seq 1000)" | head -c 70M >src/large
truncate -s 70M src/big
chmod 600 src/key src/big src/over ../both/over
for file in same moved changed removed; do echo $file >src/$file; done
cat >src/serve.sh <<'END'
cd /app/src
if [ -e moved ]; then
    echo fresh >over; echo shared >/both/over; echo end >>large
    busybox mv moved new; echo again >>changed; busybox rm removed; busybox sync; sleep 99
fi
echo found $(cat same new changed over /both/over; busybox md5sum <large) in *; exit 1
END
cat >compose.yaml <<'END'
services:
  app: {image: "box:1", command: sh /app/src/serve.sh, volumes: [".:/app", "../both:/both"]}
  peer: {image: "box:1", command: sleep 99, volumes: ["../both:/both"]}
x-seedbed:
  duration: 20 s
  faults: {timed: [{at: 3 s, kind: crash, nodes: app, for: 1 s}]}
END
expect 1 "$seedbed" run compose.yaml --out out/run
sum=$(echo end | cat src/large - | md5sum | xargs)
says "found same moved changed again fresh shared $sum in big changed key large new over same serve.sh"
nowhere '^unread ' out
expect 0 "$seedbed" pack out/run --out ../written.tar.gz
mv ../written ../colleague
cd ../colleague
echo 'sleep 99' >src/serve.sh
expect 0 "$seedbed" pack ../written.tar.gz
expect 1 "$seedbed" replay ../written.tar.gz
says '^the same'
expect 0 "$seedbed" retest ../written.tar.gz --jobs 1 --repeat 1
says 'current folder .*/written'
says 'files came from .*/colleague'

cd ../elsewhere
rm -rf ../shop/out ../box ../cache
mv ../shop ../moved
unset SEEDBED_IMAGES TOKEN OWN
expect 1 "$seedbed" replay run.tar.gz
says '^the same'
nowhere 'has changed' "$folder/stdout" "$folder/stderr"
run=$(echo "$PWD"/out/unpacked/*/*)
[ -z "$(find "$run/packed-images/layers" -type f -newermt 2021-01-01)" ] || fail "times are lost"
expect 0 "$seedbed" report run.tar.gz
nowhere hush "$run/report.html"
expect 254 "$seedbed" replay bare.tar.gz
grep -q 'lacks the image' "$folder/stderr" || fail "the images came along"

# A run that needs more takes the original, if that is still the same.
needs() {
    expect "$1" "$seedbed" run "$run/scenario.yaml" --out "$folder/more" \
        --set clients.0.variables.MORE=modules/lazy
}
needs 2
says 'only a hash of .*/shop/modules/lazy'
cd ../moved
needs 1
grep -q 'unread modules/lazy' ../more/declared/*/shop/modules/lazy || fail "not stored"
echo 'UNREAD modules/lazy' >modules/lazy
needs 2

cd ../elsewhere
rm -rf out
head -c -2 run.tar.gz >cut.tar.gz
cp run.tar.gz changed.tar.gz
printf wrong | dd of=changed.tar.gz bs=1 seek=90000 conv=notrunc status=none
: >empty.tar.gz
echo text >file
ln -s "$PWD" link
tar czPf up.tar.gz --transform 's|file|../../../outside|' file
tar czf link.tar.gz --transform 's|^file|link/outside|' link file
for archive in cut changed empty up link; do
    expect 254 "$seedbed" replay $archive.tar.gz
    [ "$(wc -l <"$folder/stderr")" = 1 ] || fail "$archive: not one line"
    if [ -e outside ] || [ -e out ]; then fail "$archive has left files"; fi
done

# Without the pause, the node needs a file that is gone. It would fail anyway.
echo key >key
chmod 600 key
cat >s.yaml <<'END'
duration: 9 s
nodes: {count: 1, share: [key], command: 'sleep 2; [ $(date +%S) -gt 3 ] || cat key; exit 1'}
faults: {timed: [{at: 1 s, kind: pause, nodes: n1, for: 4 s}]}
END
run 1
expect 0 "$seedbed" shrink run --jobs 1 --out small
says_not 'only a hash'
rm key
expect 1 "$seedbed" replay small
says '^the same'
expect 0 "$seedbed" shrink run --jobs 1
says 'only a hash'
expect 0 "$seedbed" why run --jobs 1 --futures 10
says 'only a hash'
says '1 fault: not judged'
expect 2 "$seedbed" retest run/shrunk --jobs 1 --repeat 1 --set 'nodes.command=cat key'
says 'only a hash'
