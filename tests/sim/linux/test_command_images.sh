#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The key `image`: layers, the node's root, where images are found, and bad ones.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
available_busybox || exit 77

export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES=
cache=$XDG_CACHE_HOME/seedbed/images
image() { python3 "$srcdir/tests/sim/linux/make_image.py" "$@"; }
# pattern, options: the run is refused with one line.
refused() {
    pattern=$1
    shift
    run 254 "$@"
    [ "$(wc -l <stderr)" -eq 1 ] && grep -qE -- "$pattern" stderr ||
        fail "expected '$pattern', got: $(cat stderr)"
}

# The engines are mocks, and only podman has an image.
mkdir bin outside
printf '#!/bin/sh\necho "the daemon is down" >&2; exit 1\n' >bin/skopeo
printf '#!/bin/sh\necho "No such image" >&2; exit 1\n' >bin/docker
cat >bin/podman <<END
#!/bin/sh
echo "\$1" >>"$folder/asked"
case \$* in
"image inspect engine:1") echo "[{\"Id\": \"\$(cksum <"$folder/engine.tar")\"}]" ;;
"image inspect unpacked:1") echo "[{\"Id\": \"\$(cat "$folder/first")\"}]" ;;
"save -m \$(cksum <"$folder/engine.tar")") cat "$folder/engine.tar" ;;
*) exit 1 ;;
esac
END
chmod +x bin/*
PATH=$folder/bin:$PATH

cat >entries <<END
c 755 0 usr/bin/busybox $busybox
l 777 0 bin usr/bin
l 777 0 bin/sh busybox
h 0 0 bin/readlink bin/busybox
f 644 0 etc/passwd root:x:0:0::/root:/bin/sh\\napp:x:70:71::/home/app:/bin/sh
f 644 0 etc/group app:x:71:\\nextra:x:72:app
f 755 0 own/enter #!/bin/sh\\necho "enter \$# \$1"; exec "\$@"
f 600 70 srv/secret mine
f 4711 70 srv/first one
h 0 0 var/second srv/first
f 644 0 srv/gone x
f 644 0 srv/größe x
f 644 0 srv/opaque/old x
f 644 0 srv/becomes-file/old x
f 644 0 app/modules/m module
l 777 0 out $folder/outside
layer
f 0 0 srv/.wh.gone
f 644 0 srv/opaque/new x
f 0 0 srv/opaque/.wh..wh..opq
f 644 0 srv/becomes-file x
d 750 70 srv
f 644 0 out/through-link x
f 644 0 ../../../../../../../..$folder/outside/dots x
f 644 0 $folder/outside/absolute x
END
config='{"Entrypoint": ["enter"], "Cmd": ["busybox", "echo", "a  b"], "User": "app",
  "Env": ["PATH=/own:/bin", "A=image", "B=image"], "WorkingDir": "/srv", "StopSignal": "SIGUSR1"}'
digest=$(image oci images/app 1 "$config" <entries)
image docker app.tar example.org/app:2 "$config" <entries | grep -q "$digest"

cat >s.yaml <<'END'
duration: 2 s
nodes: {count: 1, command: sleep 9}
clients:
  - image: ./images/app
  - {image: app.tar, entrypoint: [], command: [/bin/busybox, echo, $A]}
  - {image: app.tar, command: busybox echo 'c  d'}
  - image: app.tar
    variables: {B: own}
    share: {/app: bin}
    volumes: [/app/modules, /results]
    texts: {/etc/given: "text\n"}
    keep: [/results, "op*/[m-o]e?"]
    command: |
      set -e
      echo "$(id) $HOME $PWD $A $B $HOSTNAME $(cat secret /etc/given /app/modules/m | xargs)"
      echo files $(find . | sort) $(ls /out /app)
      stat -c '%n %a %u %h %Y' . first /var/second
      echo two >>first; cat /var/second | xargs
      /bin/readlink /proc/self/exe; /bin/busybox readlink /proc/self/exe
      echo x >/results/r; test ! -w /etc/passwd; test ! -e /usr/bin/env; grep -q n1 /etc/hosts
END
run 0
printed 'client 2 \| enter 3 busybox$'
printed 'client 2 \| a  b$'
printed 'client 3 \| [$]A$'
printed 'client 4 \| enter 3 busybox$'
printed 'client 4 \| c  d$'
printed 'client 5 \| enter 3 /bin/sh$'
printed 'uid=70.* gid=71.*72.extra. /home/app /srv image own c5 mine text module$'
printed 'files . ./becomes-file ./first ./größe ./opaque ./opaque/new ./secret /app: docker modules podman skopeo /out: absolute dots through-link$'
printed '\| \. 750 70 1 1234567890$'
printed_times 2 '(first|second) 4711 70 2 1234567890$'
printed '\| one two$'
printed_times 1 '\| /usr/bin/readlink$'
[ -f run/kept/c5/results/r ]
[ -f run/kept/c5/srv/opaque/new ]
[ -z "$(ls outside)$(find "$cache" ! -type f ! -type d)" ] || fail "an entry has left the cache"

# A run folder needs only the cache, or any source with the digest.
grep -q "app.tar $digest" run/scenario.yaml
mv images moved; gzip -1 app.tar
expect 0 "$seedbed" replay run
rm -r "$cache"
expect 254 "$seedbed" replay run
grep -q "$digest: .*seedbed pack --images" stderr
expect 0 env SEEDBED_IMAGES=none:app.tar.gz "$seedbed" replay run

# Changes of the image's files survive a power loss, and reach no other node.
cat >s.yaml <<'END'
duration: 4 s
nodes:
  count: 1
  image: app:1
  user: root
  entrypoint: []
  command: |
    echo start $(ls /srv /moved /tmp/t 2>&-) $(stat -c '%u %h' /var/second) $(cat /var/second)
    if [ ! -e /moved ]; then
      chown 5 first; echo two >>first; rm secret; mv opaque /moved; touch /tmp/t; sync
    fi
    trap 'echo stopped; exit' USR1; sleep 99 & wait
faults:
  timed: [{at: 1 s, kind: crash, nodes: n1, for: 1 s}, {at: 3 s, kind: stop, nodes: n1}]
END
refused 's.yaml:4:3: nodes.image: app:1: .*`docker pull app:1`.*skopeo says: the daemon is down'
export SEEDBED_IMAGES="$folder/moved"
for _ in 1 2; do
    run 0
    printed 'start /srv: becomes-file first größe opaque secret 70 2 one$'
    printed 'start /tmp/t /moved: new /srv: becomes-file first größe 5 2 one two$'
    printed stopped
done
# Only what was written before the node first was healthy is synced for it.
for seed in 1 2 3 4 5 6; do
    run 0 --seed $seed --set 'nodes.health={command: "true", interval: 100 ms}' \
        --set 'nodes.command="echo files $(ls early late 2>&-); touch early; sleep 0.5; touch late; sleep 9"' \
        --set 'faults.timed=[{at: 1 s, kind: crash, nodes: n1, for: 1 s}]'
    printed 'files early'
    cat run/output.txt >>all
done
grep -q 'files early$' all || fail "a power loss takes nothing"
# Process 1 adopts orphans, and takes only the signals that it handles.
cat >one.yaml <<'END'
duration: 3 s
nodes:
  count: 1
  image: app:1
  user: root
  restart: 1 s
  command: |
    (sleep 1 & echo $! >/pid); kill -9 $$; sleep 0.1
    echo "ids $$ $PPID $(cut -d' ' -f4 /proc/$(cat /pid)/stat)" >/proc/1/fd/1
    trap 'echo handled; exit' TERM; (kill -TERM -1; sleep 1; kill 1) & wait
END
expect 0 "$seedbed" run one.yaml --out run
printed_times 2 'ids 1 0 1$'
printed '^\[ +1\.1.*handled'
expect 1 "$seedbed" run one.yaml --set nodes.init=true --set nodes.restart=null
says 'SIGKILL|signal 9'
expect 0 "$seedbed" run one.yaml --out run --set nodes.restart=null \
    --set 'nodes.command=(sleep 2; echo orphan) & sleep 1; echo alive' \
    --set 'faults.timed=[{at: 500 ms, kind: stop, nodes: n1, amount: 2 s}]'
printed alive
expect 0 "$seedbed" run one.yaml --out run --set 'nodes.command=(sleep 1; echo orphan) & echo first'
printed first
printed_times 0 orphan
refused 'nodes.user: found the user "postgres"' --set nodes.user=postgres
refused 'nodes.workdir: found a relative path' --set nodes.workdir=app
run 1 --set 'nodes.command=[absent]'
printed 'absent: not found'

# HEALTHCHECK, the service's healthcheck, exit code, pattern
healthy() {
    if [ "$1" != "${made:-}" ]; then
        rm -rf checked && image oci checked 1 "{\"Env\": [\"PATH=/bin\"], $1}" <entries >first
        made=$1
    fi
    cat >s.yaml <<END
services:
  db: {image: ./checked, command: sh -c 'sleep 2.5; touch /up; sleep 99', healthcheck: $2}
  t: {image: ./checked, command: [busybox, date, +at %S], depends_on: {db: {condition: service_healthy}}}
END
    run "$3" --tests t --set faults=null
    cat stdout stderr run/output.txt | grep -q "$4" || fail "$1 and $2 do not give '$4'"
}
check='"Healthcheck": {"Test": ["CMD-SHELL", "test -e /up"], "Interval": 2000000000, "Retries": 2}'
healthy "$check" null 0 'at 04'
expect 0 "$seedbed" replay run
healthy "$check" '{interval: 3s}' 0 'at 03'
healthy "$check" '{interval: 1s}' 2 'has failed 2 health checks'
healthy "$check" '{test: "true"}' 0 'at 02'
healthy "$check"', "Shell": ["busybox", "echo"]' null 0 'at 02'
healthy '"Healthcheck": {"Test": ["CMD", "busybox", "true"], "Interval": []}' null 0 'at 30'
healthy "$check" '{disable: true}' 254 's.yaml:3:.*found no health check'
healthy '"Healthcheck": {"Test": ["NONE"]}' null 254 'found no health check'

# An image of one static program. A sweep asks for its name once.
echo "c 755 0 echo $busybox" | image docker engine.tar engine:1 '{"Cmd": ["/echo", "hi"]}' >first
echo '{duration: 1 s, nodes: {count: 1, image: "engine:1", job: true, keep: [/etc/hostname]}}' >s.yaml
: >asked
expect 0 "$seedbed" sweep s.yaml --seeds 1..3 --jobs 2 --out sweep
run 0
[ "$(xargs <asked)" = 'image save image' ] || fail "podman was asked: $(xargs <asked)"
printed '\| hi$'
grep -q n1 run/kept/n1/etc/hostname
expect 0 "$seedbed" replay run -q --until 0 --exec n1 -- /echo inside
says inside
# An unpacked image is not saved again if the engine's id is its digest.
expect 0 "$seedbed" run s.yaml --no-out --set nodes.image=unpacked:1
# The name now means another image.
echo "c 755 0 echo $busybox" | image docker engine.tar engine:1 '{"Cmd": ["/echo", "new"]}' >second
expect 254 "$seedbed" sweep s.yaml --seeds 1..3 --out sweep --resume
expect 0 "$seedbed" replay run
run 0
printed '\| new$'

# retest takes the image that the name means today.
echo "c 755 0 false $busybox" | image docker engine.tar engine:1 '{"Cmd": ["/false"]}' >first
expect 1 "$seedbed" run s.yaml --out failed
expect 1 "$seedbed" retest failed --repeat 1 --jobs 1
echo "c 755 0 true $busybox" | image docker engine.tar engine:1 '{"Cmd": ["/true"]}' >first
expect 0 "$seedbed" retest failed --repeat 1 --jobs 1
rm s.yaml
expect 0 "$seedbed" retest failed --repeat 1 --jobs 1
echo '{duration: 1 s, nodes: {count: 1, image: "./glibc:1", job: true}}' >s.yaml

# With glibc, the loader and the libraries are the image's, too.
{
    echo 'c 755 0 bin/sh /bin/sh'
    ldd /bin/sh | grep -o '/[^ ]*' | sed 's/.*/c 755 0 & &/'
} >entries
image oci glibc 1 '{"Cmd": ["sh", "-c", "echo /*"]}' <entries >first
run 0 --set nodes.image=./glibc
printed '\| /bin /dev /etc /lib /lib64 /proc /sys /usr$'
head -n 2 entries | image oci glibc 2 '{"Cmd": ["sh"]}' >second
run 1 --set nodes.image=./glibc:2
printed 'its interpreter is missing'
refused 'found several images' --set nodes.image=./glibc
refused 'has no image 3' --set nodes.image=./glibc:3

refused 'try .make it.; skopeo says: the daemon is down' \
    --set nodes.image=absent --set 'nodes.build=make it'

# A layer may lack its padding, but no byte of a file.
for size in 517 518; do
    printf 'c 755 0 cat %s\nlayer\nf 644 0 note hello\n' "$busybox" |
        (export LAYER_SIZE=$size && image oci cut $size '{"Cmd": ["/cat", "note"]}') >first
done
run 0 --set nodes.image=./cut:518
printed '\| hello$'
refused 'it ends within a file' --set nodes.image=./cut:517

mkdir noexec
if unshare -rm mount -t tmpfs none noexec; then
    expect 2 unshare -rm sh -c 'mount -t tmpfs -o noexec none noexec && exec env "$@"' sh \
        XDG_CACHE_HOME="$folder/noexec" "$seedbed" run s.yaml --no-out --set nodes.image=./cut:518
    says 'mounted noexec has its program .*/noexec/seedbed/.*XDG_CACHE_HOME'
else
    skip_part "cannot make a mount namespace"
fi

# pattern, entry
bad() {
    echo "$2" | image docker bad.tar bad '{}' >first
    refused "$1" --set nodes.image=bad.tar
}
bad 'found no command in the image' 'f 644 0 a x'
bad 'hard link to no file of the image' 'h 0 0 a ../../../../etc/passwd'
bad 'more than 32 GiB' 'b 644 0 a'
bad 'has no folder' 'l 777 0 a a
f 644 0 a/b x'
(PLATFORM=arm64 && export PLATFORM && bad 'for linux/arm64, expected linux/amd64' 'f 644 0 a x')
echo 'f 644 0 a genuine' | image docker bad.tar bad '{}' >first
sed -i s/genuine/changed/ bad.tar
refused 'has another digest' --set nodes.image=bad.tar
truncate -s 1000 bad.tar
refused 'damaged' --set nodes.image=bad.tar
echo 'f 644 0 a x' | image oci flipped 1 '{"User": "genuine"}' >first
sed -i s/genuine/changed/ flipped/blobs/sha256/*
refused 'a configuration has another digest' --set nodes.image=./flipped
refused 'cannot read' --set nodes.image=./s.yaml
refused 'found no image in it' --set nodes.image=./bin
[ -z "$(find "$cache" -name '*.partial')" ] || fail "a refused image has left files"

# Only a new image needs libarchive.
mkdir broken
: >broken/libarchive.so.13
(
    export LD_LIBRARY_PATH="$folder/broken"
    refused 'without libarchive' --set nodes.image=bad.tar
    expect 0 "$seedbed" --version
)

touch -c -d tomorrow "$cache"/layers/*/0
run 2
says 'the cache of images is damaged'
rm -f "$cache"/layers/*/0
run 2
says 'cannot go on: the cache of images is damaged; remove the folder that holds [^;]*$'
nothing_left
