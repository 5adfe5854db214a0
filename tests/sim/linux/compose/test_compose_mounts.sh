#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The mounts of a Compose project, as its services see them.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
available_busybox || exit 77

export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/images"
for name in web code; do
    python3 "$srcdir/tests/sim/linux/make_image.py" oci images/$name latest '{"Volumes": {"/lent": {}}}' >/dev/null <<END
c 755 0 bin/busybox $busybox
l 777 0 bin/sh busybox
d 750 33 www
f 644 33 www/deep/index $name
f 644 0 app/modules/m $name
f 644 0 lent/l $name
f 644 0 empty/old x
d 711 5 cache
f 644 0 cache/old x
END
done
mkdir -p project/modules project/src
cd project
echo host | tee modules/m src/main >single
cat >s.yaml <<'END'
services:
  web:
    image: web
    depends_on: {fill: {condition: service_completed_successfully}}
    restart: always
    read_only: true
    shm_size: 1m
    working_dir: /app
    tmpfs: [/cache, "/app/tmp:size=8k,mode=700,uid=7,exec"]
    configs: [{source: text, target: /app/text, uid: "5", gid: "6", mode: 0440}]
    volumes: ["www:/www:ro", ".:/app", /app/modules, "own:/empty:nocopy", "/etc/localtime:/etc/localtime:ro"]
    command:
      - sh
      - -c
      - |
        echo begins $$(cat /www/deep/index modules/m modules/../src/main) $$(find /cache tmp /dev/shm -type f) $$(cd tmp; pwd -P).
        echo modes $$(stat -c %a:%u:%g /www /cache tmp /dev/shm text)
        echo kept $$(ls /empty modules).
        touch /new /www/new /empty/new modules/new /cache/new /lent/new; rmdir tmp
        cp /bin/busybox tmp/big; cp /bin/busybox /dev/shm/big; echo sizes $$(stat -c %s tmp/big /dev/shm/big)
        cp /bin/busybox /cache/true; /cache/true
        grep ' /www ' /proc/mounts
        echo web >>single; sync; exec httpd -f -h /app
  fill:
    image: code
    volumes: ["www:/www", "./src:/src"]
    command: sh -c 'echo filled | tee -a /www/deep/index /src/main /lent/l'
  twin:
    image: web
    scale: 2
    volumes: [{type: volume, source: www, target: /deep, volume: {subpath: deep}}]
    command: sh -c 'echo twin >>/deep/twins; sleep 999'
  tests:
    image: web
    user: "33"
    volumes_from: ["fill:ro"]
    volumes: ["./single:/single", "bound:/uploads"]
    x-seedbed: {keep: [/uploads]}
    command: sh -c 'sleep 5; echo sent >/uploads/u; touch /lent/no; echo sees $$(wget -qO- web/uploads/u; cat /single /lent/l /www/deep/twins)'
volumes:
  www: {driver: local}
  own:
  bound: {driver_opts: {type: none, o: bind, device: ./uploads}}
configs: {text: {content: hello}}
x-seedbed:
  faults: {timed: [{at: 1 s, kind: kill, nodes: web, for: 1 s}, {at: 3 s, kind: crash, nodes: web, for: 1 s}]}
END
run 0 --tests tests
printed_times 3 'begins code filled web host filled /app/tmp\.$'
printed_times 3 'modes 750:33:33 711:0:0 700:7:0 1777:0:0 440:5:6$'
printed_times 1 'kept /empty: modules: m\.$'
printed_times 2 'kept /empty: new modules: m new\.$'
printed_times 7 'touch: '
printed_times 7 'touch: (/new|/www/new|/lent/no): Read-only'
printed_times 3 'rmdir: .*busy'
printed_times 3 'sizes 8192 1048576$'
printed_times 3 '/cache/true: Permission denied'
printed_times 3 ' /www ext4 ro,'
printed 'sees sent host web web web code filled twin twin$'
grep -qx sent run/kept/*/uploads/u
[ "$(cat single src/main | xargs)" = 'host host' ] && [ ! -e uploads ] || fail "a real file has changed"
expect 0 "$seedbed" replay run

# Seeds that start from a snapshot repeat without one.
expect 1 "$seedbed" sweep s.yaml --tests tests --seeds 1..3 --jobs 1 --set 'clients.tests.log.violation=sees sent host web web web code'
says '3 violated'
for failure in out/s/sweep/failures/*; do
    expect 1 "$seedbed" replay "$failure"
done
