#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Simulated nodes begin with a program of an earlier release, and get today's
# one by one, while the faults of a scenario go on. They also take the way back.
#
#     rolling_upgrade.sh RELEASE
#
# OLD_BUILD may name a folder in which the release is built already.
# SEEDS is the range of seeds. Failed runs stay in rolling-upgrade/.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"

release=${1:?expected the commit of a release}
out=$build/rolling-upgrade/$release
history=${SEEDBED_HISTORY:-$srcdir}/.git
old=${OLD_BUILD:-$folder/old/build}
if [ -z "${OLD_BUILD:-}" ]; then
    if ! git --git-dir="$history" cat-file -e "$release^{commit}" 2>/dev/null; then
        echo "not judged: $name needs a git checkout with commit $release"
        exit 77
    fi
    mkdir -p "$old"
    git --git-dir="$history" archive "$release" | tar -x -C old
    unions=$(sed -n 's/^UNION_CFLAGS = //p' "$build/Makefile")
    (cd "$old" && autoreconf -i .. && ../configure CFLAGS="-O1 $unions" --disable-lto &&
        make -j "$(nproc)" libproto.a && make -j "$(nproc)" libnodes.a) \
        >build.log 2>&1 || fail "cannot build $release: $(tail -n 30 build.log)"
fi

# Links the old program with the symbol $1 as the shared object $2.
# shellcheck disable=SC2046  # words
wrap() {
    printf '%s\n' "extern const char $1[];" \
        "const void *seedbed_node_program(void) { return $1; }" >wrap.c
    ${CC:-cc} -w -O1 -shared -fPIC -Wl,-z,defs -o "$2" wrap.c "$old/libnodes.a" \
        "$old/libproto.a" $(pkg-config --libs glib-2.0 libprotobuf-c libxxhash \
            json-glib-1.0 lua5.4) -ldeflate -lhttp_parser -lwslay -lm
}
wrap raft_kv_program old-raft-kv.so
wrap broker_program old-broker.so
if [ "$release" != f72ba251 ]; then
    wrap roster_program old-cluster.so
    wrap platform_program old-platform.so
    cp -r "$scenarios/platform" .
fi

# Sweeps scenario $1 with the old program $2 on its $3 nodes. Each node changes
# its program at a time in the range $4, and $way is up or back. The scenario's
# program is today's, so its checks judge both.
roll() {
    timed='' when="at: 0 s, for: $4"
    [ "$way" = up ] || when="at: $4"
    for node in $(seq "$3"); do
        timed="$timed{$when, kind: upgrade, nodes: n$node, amount: 300 ms},"
    done
    [ "$1" != tasks-swarm ] || timed="$timed{at: 30 s, kind: kill, nodes: all, for: 1 ms}"
    # The old broker cannot list or delete its topics.
    sed -e '/^  - {program: lister/d' -e '/^  - {program: admin/,/}}$/d' \
        -e '/# not for old nodes$/d' "$scenarios/$1.yaml" >"$1.yaml"
    "$seedbed" sweep "$1.yaml" --seeds "${SEEDS:-1..2000}" \
        --out "$out/$1-$way" --jobs "${JOBS:-$(nproc)}" --set "faults.timed=[$timed]" \
        --set "faults.programs=[./$2]" || failed="$failed $1-$way"
}
failed=
rm -rf "$out"
for way in up back; do
    roll raft-chaos old-raft-kv.so 5 '1..8 s'
    roll broker-chaos old-broker.so 1 '0.5..3.5 s'
    roll broker-cluster old-broker.so 3 '0.5..3.5 s'
    [ "$release" != f72ba251 ] || continue
    roll members-swarm old-cluster.so 5 '3..15 s'
    roll tasks-swarm old-cluster.so 4 '3..15 s'
    roll platform/locks old-platform.so 3 '1..20 s'
done
[ -z "$failed" ] || fail "failed:$failed"
