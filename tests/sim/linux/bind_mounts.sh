# shellcheck shell=sh disable=SC2154  # sourced by the tests
# SPDX-License-Identifier: Apache-2.0
# What the tests of bind mounts share.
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
    cd "$folder/$1" || exit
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

# the option of the clone's mount, the mounts of another service
repeats_in_clones() {
    rm -rf "$folder/a" "$folder/b"
    clone a 022 "$@"
    run 0 --tests tests
    printed 'sees \. check conf env key link logs modules s.yaml storage tls z real inner conf inner inner image .NODE\.$'
    printed 'modes 600:33 640:0 777:33 644:33 600:33 outer$'
    printed 'listed 3$'
    printed_times "$([ "$1" = ro ] && echo 0 || echo 2)" ' (writes|owned)$'
    first=$(digest_of run)

    clone b 002 "$@"
    for _ in 1 2; do
        expect 0 "$seedbed" run s.yaml --tests tests
        says_not changed
        [ "$(digest_of out/s/1)" = "$first" ] || fail "$*: another digest"
        expect 0 "$seedbed" sweep s.yaml --tests tests --seeds 1..1 --resume --junit out/j.xml
        expect 0 "$seedbed" pack out/s/1
    done
    echo '{}' >out/config.json
    expect 254 "$seedbed" sweep s.yaml --tests tests --seeds 1..1 --resume
    run 0 --tests tests
    printed 'results out/config.json\.$'

    # An artifact of a CI job loses its modes.
    cd "$folder" || exit
    rm -rf stored && cp -R b/run stored && rm -rf b && chmod -R u=rwX,go= stored
    expect 0 "$seedbed" replay stored
    says '^the same'
}
