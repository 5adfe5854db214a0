#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Files below bind mounts, and servers whose files are left out.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/seedbed_test/stores/reading.sh"
available_busybox || exit 77
requires /usr/bin/python3
disable_tools docker podman skopeo
export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/box"
{
    echo "c 755 0 bin/busybox $busybox"
    printf 'l 777 0 bin/%s busybox\n' sh sleep mkdir touch rm mv sync nc ls echo
} | /usr/bin/python3 "$srcdir/tests/sim/linux/make_image.py" oci box box:1 '{"Env": ["PATH=/bin"]}' >/dev/null

mkdir -p own/uploads own/src own/tmp own/old
touch own/uploads/gone own/uploads/kept own/src/a own/tmp/a own/old/a
cat >own/serve <<'END'
cd /app
[ -e new ] && exec sleep 99
rm -r uploads/gone tmp; mv old new; ls src
mkdir -p src/__pycache__ .pytest_cache sessions node_modules inner scratch
touch uploads/made src/__pycache__/a src/a.pyc .pytest_cache/a sessions/a node_modules/a inner/a scratch/a
echo again >next; mv next uploads/kept
sync; sleep 99
END
cp -r own both
cat >s.yaml <<'END'
x-box: &box {image: "box:1", command: sh /app/serve, tmpfs: /app/scratch}
services:
  a: {<<: *box, volumes: ["./own:/app", /app/inner]}
  assets: {image: "box:1", command: ls, volumes: ["./both:/app"]}
  b: {<<: *box, volumes: ["./both:/app", /app/inner]}
  c: {image: "box:1", command: sleep 99, volumes: ["./both:/app"]}
x-seedbed:
  duration: 60 s
  faults: {timed: [{at: 6 s, kind: crash, nodes: a, for: 1 s}, {at: 6 s, kind: crash, nodes: b, for: 1 s}]}
END
for at in '5 a' '5 b' '20 a' '20 b'; do
    printf "$at files /app%s\n" ': path=new/a' ': path=uploads/made' ': removed=old' \
        ': removed=uploads/gone' '/inner: path=a'
done | reads 5 20

cat >s.yaml <<'END'
x-box: &box {image: "box:1", volumes: [/data], command: "sh -c 'touch /data/a; nc -ll -p 99 -e sleep 1'"}
services:
  broker: *box
  fpm: {<<: *box, command: "sh -c 'touch /data/a; nc -ll -p 99 -e nc broker 99'"}
  web: *box
  user:
    image: box:1
    command: [sh, -c, 'sleep 3; printf "GET / HTTP/1.1\r\n\r\n" | nc web 99; echo some other words | nc fpm 99; sleep 99']
x-seedbed: {duration: 60 s, faults: {timed: []}}
END
reads 9 <<'END'
9 fpm files /data: path=a
9 web files /data: path=a
END
grep -q 'broker files /data is skipped' stderr || fail "the broker's files count as removed"
