#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A nightly test: a user without rights, name or HOME runs the tarball's shop in
# a root with only BusyBox, and in each ROOT, a tar archive. The digests are
# those of the build. It needs root, and the shop's images.
#
#     use_tarball.sh TARBALL SHOP ROOT...
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

tarball=$(realpath "$1")
modules=$2/node_modules
shift 2
export XDG_CACHE_HOME="$folder/cache"
disable_tools docker podman skopeo
cd "$folder"
mkdir 'a b:c'
tar -xf "$tarball" -C 'a b:c' --strip-components=1
moved="$folder/a b:c"

for library in "$moved"/lib/seedbed/*; do
    licence=$(awk -v file="${library##*/}" '$1 == file { print $2 }' "$moved/licenses/README")
    grep -qi copyright "$moved/licenses/$licence" || fail "$library has no licence"
done
expect 0 ls "$moved/share/doc/seedbed/docs/start/install.md" "$moved/share/man/man1/seedbed.1"
cp "$moved/bin/seedbed" alone
expect 255 ./alone --version
grep -q 'keep the program in its unpacked folder' stderr || fail "a copy gives no advice"

# This machine's gnuplot and gdb work.
expect 0 "$moved/bin/seedbed" run raft-partition --out raft
expect 0 "$moved/bin/seedbed" plot raft
"$moved/bin/seedbed" replay raft --gdb --until 1s </dev/null >stdout 2>&1 || true
says '^#0 '

# Other programs get the same variables as from the build.
mkdir spies
printf '#!/bin/sh\necho "$0" >>%s; env >>%s; exit 1\n' "$folder/seen" "$folder/seen" >spies/docker
chmod +x spies/docker
cp spies/docker spies/gnuplot
echo 'nodes: {count: 1, image: "missing:1"}' >image.yaml
echo '{nodes: {count: 1, command: sleep 9}, clients: [{command: env}]}' >env.yaml
for program in "$seedbed" "$moved/bin/seedbed"; do
    [ ! -e seen ] || mv seen expected
    expect 255 env PATH="$folder/spies:$PATH" "$program" plot raft
    expect 254 env PATH="$folder/spies:$PATH" "$program" run image.yaml
    "$program" run env.yaml --no-out | grep digest >>seen
done
grep -q spies/docker seen && grep -q spies/gnuplot seen && cmp expected seen || fail "the variables differ"

mkdir -p work bare/bin bare/dev bare/proc bare/tmp
chmod 1777 bare/tmp
cp /bin/busybox bare/bin
chroot bare /bin/busybox --install -s /bin
cp -r "$moved/share/doc/seedbed/tests/examples/shop" work
cp -r "$modules" work/shop
iconv -t UTF-16 "$scenarios/echo-ring.yaml" >work/wide.yaml
cat >work/runs.sh <<'END'
for scenario in raft-partition platform/locks wide.yaml; do
    "$1" run $scenario --capture pcap --isolation process
done
cd shop
"$1" run compose.yaml --tests tests --out ../run || [ $? = 1 ]
END
cp -r work native
expect 0 env -C native sh -e runs.sh "$seedbed"
grep '^ *digest' stdout >digests
[ "$(wc -l <digests)" = 4 ] || fail "the build does not give four digests"

# Runs a line of the shell in $root.
inside() {
    # shellcheck disable=SC2016  # for the inner shell
    unshare --mount --net sh -ec 'mount -t proc proc "$0/proc"
        touch "$0/dev/null"; mount --bind /dev/null "$0/dev/null"
        exec chroot --userspec=4711:4711 "$0" /bin/env -i PATH=/work:/bin \
            SEEDBED_IMAGES=/work/images /bin/sh -ec "cd /work; $1"' "$root" "$1"
}

tar -cf bare.tar -C bare .
for archive in bare.tar "$@"; do
    root=root-$(basename "$archive" .tar)
    mkdir "$root"
    tar -xf "$archive" -C "$root" --exclude='./dev/*'
    cp -r work "$root"
    cp -r "$SEEDBED_IMAGES" "$root/work/images"
    cp "$tarball" "$root/work/tarball"
    chown -R 4711:4711 "$root/work"
    expect 0 inside 'mkdir "my tools"; tar -xzf tarball -C "my tools"; chmod -R a-w "my tools"
        ln -s "my tools"/*/bin/seedbed .; sh -e runs.sh seedbed'
    grep '^ *digest' stdout | diff digests - || fail "$root gives other digests"
    ! grep -i glib stderr || fail "$root: a library complains"
    expect 0 inside 'seedbed report run; seedbed report out/raft-partition/1
        seedbed verify echo-ring; seedbed sweep echo-ring --seeds 1..3
        seedbed pack out/raft-partition/1 --out raft.tar.gz; seedbed replay raft.tar.gz
        "my tools"/*/bin/seedbed-kv --version'
    grep -q test_each_order_is_charged_once "$root/work/run/report.html" || fail "$root: the report lacks the tests"
    grep -q 'only plots need it' "$root/work/out/raft-partition/1/report.html" || fail "$root: the report does not miss gnuplot"
    expect 255 inside 'seedbed plot out/raft-partition/1'
    complains 'seedbed plot: gnuplot is not installed; only plots need it (Debian package gnuplot-nox)'
    echo "$root: the same digests"
    rm -rf "$root"
done
