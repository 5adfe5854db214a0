#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Bind mounts are those of Docker, and repeat in each clone and run folder.
# shellcheck disable=SC2154  # commands.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
available_busybox || exit 77

export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/images"
python3 "$srcdir/tests/sim/linux/make_image.py" oci images/box latest '{}' >/dev/null <<END
c 755 0 bin/busybox $busybox
l 777 0 bin/sh busybox
f 644 0 etc/passwd www:x:33:33::/:/bin/sh
f 644 0 app/deleted image
f 644 0 app/modules/m image
f 644 0 real/old image
l 777 0 linked real
l 777 0 via real
l 777 0 log /dev/stdout
END
mkdir conf etc
echo inner | tee etc/inner conf/inner env >single

# the folder, its umask, the option of its mount, the mounts of another service
clone() {
    umask "$2"
    mkdir "$folder/$1"
    cd "$folder/$1"
    mkdir .git conf modules logs storage
    echo outer | tee env conf/outer modules/m modules/n key tls "storage/f" >"$(printf 'z\351')"
    echo "$1" >".git/$1"
    chmod 600 key && chmod 640 tls && chmod 777 storage
    ln -s conf link
    cat >check <<'END'
cd /app
ls -lARi >/all
echo sees $(ls -A . /real | tr -cd 'a-z.\n'; readlink link; cat env conf/* modules/* /text).
echo results $(find out -type f 2>/dev/null).
su www -c 'echo modes $(stat -c %a:%u key tls storage check /run/secrets/key; cat key)'
su www -c 'touch /new/f logs/f && echo more >>key' && echo writes
chown -R 7 storage key && su www -c 'touch storage/g && ! cat key' && echo owned
echo listed $(grep -cE ' /(app|app/modules|own) ' /proc/mounts)
END
    cat >s.yaml <<END
services:
  other: {image: box, command: sh -c 'cat /etc/hosts /etc/inner && httpd -f', volumes: [../etc:/etc, ${4:-}]}
  tests:
    image: box
    command: sh /app/check
    volumes: [../env:/app/env:ro, ../conf:/app/conf, /app/modules, ".:/app:$3", ../new:/new, ../conf:/linked:ro, ../env:/log:ro, /own]
    secrets: [key]
    configs: [text]
secrets: {key: {file: key}}
configs: {text: {content: \$\$NODE}}
x-seedbed: {faults: {nemesis: null}}
END
}

digest_of() {
    python3 -c 'import json, sys; print(json.load(sys.stdin)["digest"])' <"$1/run.json"
}

for kind in ro rw 'rw .:/app'; do
    rm -rf "$folder/a" "$folder/b"
    # shellcheck disable=SC2086
    clone a 022 $kind
    run 0 --tests tests
    printed 'sees \. check conf env key link logs modules s.yaml storage tls z real inner conf inner inner image .NODE\.$'
    printed 'modes 600:33 640:0 777:33 644:33 600:33 outer$'
    printed 'listed 3$'
    printed_times "$([ "$kind" = ro ] && echo 0 || echo 2)" ' (writes|owned)$'
    first=$(digest_of run)

    # shellcheck disable=SC2086
    clone b 002 $kind
    for _ in 1 2; do
        expect 0 "$seedbed" run s.yaml --tests tests
        says_not changed
        [ "$(digest_of out/s/1)" = "$first" ] || fail "$kind: another digest"
        expect 0 "$seedbed" sweep s.yaml --tests tests --seeds 1..1 --resume --junit out/j.xml
        expect 0 "$seedbed" pack out/s/1
    done
    echo '{}' >out/config.json
    expect 254 "$seedbed" sweep s.yaml --tests tests --seeds 1..1 --resume
    run 0 --tests tests
    printed 'results out/config.json\.$'

    # An artifact of a CI job loses its modes.
    cd "$folder"
    rm -rf stored && cp -R b/run stored && rm -rf b && chmod -R u=rwX,go= stored
    expect 0 "$seedbed" replay stored
    says '^the same'
done

# Servers such as RabbitMQ and MongoDB stop their work if little space is free.
cat >s.yaml <<'END'
services:
  db: {image: box, command: sh -c 'fallocate -l 3G /big && echo room && httpd -f'}
  tests: {image: box, command: sh -c 'fallocate -l 3G /big && echo room'}
END
run 0 --tests tests
printed_times 2 'room$'

# A key may be relative, and the outer of two mounts may be at a link.
cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  image: box
  command: echo has $(ls /app /real/b).; sleep 9
  copy: {app: conf, /via: conf, /real/b: etc}
  mounts: {/app: bind, /via: bind, /real/b: bind}
END
run 0
printed 'has /app: inner /real/b: inner\.$'

# A power loss keeps only what is synced, and no hidden file comes back.
mkdir -p power/src/old/deep
cd power
echo host | tee src/old/deep/f src/gone >src/changed
cat >s.yaml <<'END'
services:
  db:
    image: box
    volumes: [./src:/app, ../single:/single, /app/modules]
    working_dir: /app
    command:
      - sh
      - -c
      - |
        echo has $$(find * -type f; cat new/deep/f changed modules/m /single; stat -c %u changed).
        mv old new; rm gone; echo synced | tee -a changed >modules/m; chown 7 changed
        sed -i s/inner/edited/ /single; sync; yes lost | head -c 99999 >.late; exec httpd -f
x-seedbed:
  duration: 20 s
  faults: {timed: [{at: 1 s, kind: crash, nodes: db, for: 1 s}]}
END
run 0
printed 'has changed modules/m new/deep/f host host synced synced edited 7\.$'
grep -q '/app/\.late' run/story.txt || fail "the power loss took nothing"
