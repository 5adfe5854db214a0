#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Images of a container engine, and tests that ask for its socket.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"
unset SEEDBED_IMAGES

# engine, name, content of /version, year
make_image() {
    printf '#!/bin/sh\nexec /usr/bin/python3 -S "%s" "%s" "$@"\n' \
        "$srcdir/tests/sim/linux/compose/mock_engine.py" "$folder/$1" >".disabled/$1"
    printf '%s\n' "c 755 0 bin/cat $busybox" 'l 777 0 bin/sleep cat' layer "f 644 0 version $3" |
        CREATED=$4-01-01T00:00:00.123456789Z /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" \
            oci "$1" "$2" "{\"Labels\": {\"name\": \"$2\"}}" >/dev/null
}
exports() {
    [ "$(grep -c save docker.calls)" -eq "$1" ] || fail "expected $1 exports: $(xargs <docker.calls)"
    : >docker.calls
}
warns() { grep -qE -- "$1" stderr || fail "expected '$1', found: $(cat stderr)"; }

cat >s.yaml <<'END'
name: p
x-seedbed: {compose: {tests: tests}, faults: {nemesis: null}}
services:
  db: {image: db, command: sleep 999}
  tests: {build: ., command: cat /version, volumes_from: [db]}
END
make_image docker db:7 seven 2020
run 254
warns ': db, p-tests: this machine lacks the images; try `docker pull db; docker compose -f s.yaml build tests`'

make_image docker db:latest latest 2020
make_image docker p_tests:latest first 2021
expect 0 env PATH=/nowhere SEEDBED_IMAGES=docker "$seedbed" translate s.yaml
says 'image: "?p_tests'
run 0
printed '\| first$'
exports 1
export BUILDS=1
expect 0 "$seedbed" run s.yaml --out earlier
exports 0

# The newest candidate counts, and only that is exported.
make_image docker p-tests:latest second 2022
run 0
printed '\| second$'
exports 1
make_image docker p_tests:latest third 2023
run 0
printed '\| third$'

# The image of the earlier run has lost its name.
rm -r cache
expect 0 "$seedbed" replay earlier

rm -r cache
for member in RootFS Config Config; do
    expect 254 env INSPECT=$member "$seedbed" run s.yaml
    warns 'db: the engine exported other layers or settings'
done
expect 254 env SAVE=hollow "$seedbed" run s.yaml
warns 'db: it was exported without its layer'
expect 0 env SAVE=first "$seedbed" run s.yaml --out run
printed '\| third$'

# The wait for an image is longer than --for, and does not count. A slow machine
# needs more time for the runs themselves.
echo '{duration: 1 ms, nodes: {count: 1, image: db, command: [sleep, "9"]}}' >plain.yaml
for limit in 3 12 48; do
    rm -r cache
    env SLOW=$limit "$seedbed" sweep plain.yaml --for ${limit}s --repeat 2 --jobs 1 --restart \
        >stdout 2>stderr || [ $? = 2 ] || fail "$(cat stderr)"
    ! grep -q '^PASS .* 2 passed' stdout || break
done
says '^PASS .* 2 passed'
warns '^waiting for docker to answer$'
warns '^exporting db: 0 MB$'

make_image podman localhost/p_tests:latest fourth 2024
run 0
printed '\| fourth$'

printf '#!/bin/sh\necho Cannot connect to the Docker daemon >&2; exit 1\n' >.disabled/docker
run 254
warns 'db: cannot use the container engine; docker says: Cannot connect [^;]*;[^;]*$'

# Tests that skip themselves without the socket are told, too.
export SEEDBED_IMAGES="$folder/box"
echo 'services: {db: {image: "box:1", command: sleep 999}}' >compose.yaml
echo 'services: {t: {image: "box:1", command: sh -c "test -S /run/user/1/docker.sock; true"}}' >compose.override.yaml
for verb in run 'sweep --repeat 1' 'test --repeat 0'; do
    # shellcheck disable=SC2086
    "$seedbed" $verb --tests t >stdout || :
    says 'a run has no Docker socket'
    says '/run/user/1/docker.sock in t$'
done
expect 1 "$seedbed" run -- perl -e 'socket S, 1, 1, 0; connect S, "\1\0/nowhere/podman.sock" or die'
says 'a run has no Docker socket.*/nowhere/podman.sock'
