#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Results stay out of Git and out of the next image.
set -eu
. "${srcdir:-.}/tests/sim/linux/compose/containers.sh"
requires git
export HOME="$folder" XDG_CONFIG_HOME="$folder"
mkdir -p project/out project/api
cd project
git init -q
cat >compose.yaml <<'END'
x-seedbed: {compose: {tests: tests}, faults: {nemesis: null}}
services:
  db: {image: "box:1", build: ., command: sleep 999}
  tests: {image: "box:1", command: sh -c "exit 1"}
END
touch out/mine

expect 1 "$seedbed" run
expect 1 "$seedbed" run --out api/one
expect 1 "$seedbed" test --repeat 0 --jobs 1
expect 1 "$seedbed" sweep --repeat 1 --jobs 1 --out swept
expect 0 "$seedbed" shrink api/one --out small --jobs 1
expect 1 "$seedbed" retest api/one --repeat 1 --jobs 1 --out again
expect 0 "$seedbed" pack out/compose/1
expect 0 "$seedbed" pack swept --out packed
expect 0 "$seedbed" pack small --out 'packed/[a].tgz'
expect 1 "$seedbed" replay out/compose/1.tar.gz
expect 0 "$seedbed" pack small
grep -q 'Git does not ignore .*/small.tar.gz' ../stderr || fail "no warning of the archive"
touch api/mine packed/mine
seen=$(git ls-files --others --exclude-standard | xargs)
[ "$seen" = 'api/mine compose.yaml out/mine packed/mine small.tar.gz' ] || fail "Git sees $seen"
echo 'services: {tests: {volumes: [".:/app"], command: busybox find /app/out /app/packed -type f}}' >../list.yaml
expect 0 "$seedbed" run -f compose.yaml -f ../list.yaml --out ../list
seen=$(sed -n 's,.*| /app/,,p' ../list/output.txt | xargs)
[ "$seen" = 'out/mine packed/mine' ] || fail "a mount shows $seen"

# the advised line, Dockerfile, .dockerignore, options
advises() {
    wanted=$1
    printf 'FROM scratch AS base\n%b\n' "$2" >Dockerfile
    printf '%b\n' "$3" >.dockerignore
    shift 3
    expect 1 "$seedbed" run "$@"
    [ "$(sed -n 's/.*add the line `\(.*\)` to .*dockerignore$/\1/p' ../stderr)" = "$wanted" ] ||
        fail "expected '$wanted' for $(cat Dockerfile .dockerignore ../stderr)"
}
advises out/compose 'COPY . /app' '.env\ncompose'
expect 1 "$seedbed" test --repeat 0 --jobs 1
grep -q '`out/compose`' ../stderr || fail "test does not warn"
advises out/compose 'add --chown=1 \\\r\n ["a", "o*", "/app/"]' '*\n!out'
advises api/one 'COPY ./api/ .' out --out api/one
advises out/compose "COPY \${SRC} /app" ''
advises '' "COPY --chown=\$U api \$HOME" ''
advises '' 'COPY . .' out/compose
advises '' 'COPY . .' '/out/\r'
advises '' 'COPY . .' '**/out'
advises '' 'COPY . .' '*\n!api'
advises '' 'COPY ["api", "."]\n# COPY . .\nCOPY --from=base . .' ''
advises '' 'COPY . .' '' --out ../outside
advises '' 'COPY . .' '' --no-out
echo 'services: {db: {build: {target: base}}}' >compose.override.yaml
advises '' 'FROM base\nCOPY . .' ''
echo 'services: {db: {build: {context: api, dockerfile: ../Dockerfile}}}' >compose.override.yaml
advises '' 'COPY . .' ''
advises one 'COPY . .' '' --out api/one
echo one >Dockerfile.dockerignore
advises '' 'COPY . .' '' --out api/one

# An image that is older than a source is named.
mkdir -p "$folder/aged/src" && cd "$folder/aged"
echo "c 755 0 bin/sleep $busybox" | CREATED=2021-01-01T00:00:00Z \
    /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci ../aged-image aged:1 '{}' >/dev/null
echo 'services: {api: {build: ., image: "aged:1", expose: [1], command: /bin/sleep 999}}' >compose.yaml
printf 'FROM scratch\nCOPY src /app\n' >Dockerfile
echo src/notes >.dockerignore
for file in '' src/main.c Dockerfile; do
    touch -d 2020-01-01 Dockerfile src/main.c && touch src/notes $file
    expect 0 env SEEDBED_IMAGES="$folder/aged-image" "$seedbed" run --no-out --set faults.nemesis=null
    [ "$(sed -n 's,.*aged:1 is older than .*/aged/,,p' ../stderr)" = "$file" ] || fail "$file: $(cat ../stderr)"
done
export SEEDBED_IMAGES="$folder/aged-image"
old='old code may run, so build again: the image aged:1 is older'
says "$old"
for verb in sweep test; do
    expect 1 "$seedbed" $verb --repeat 1 --jobs 1 --out $verb --run api -- /bin/sleep wrong
    says "$old"
done
for verb in run 'test --repeat 0'; do
    # shellcheck disable=SC2086  # a verb and its options
    expect 1 "$seedbed" $verb --quiet --json --out "quiet $verb" --run api -- /bin/sleep wrong
    says "$old"
done
expect 1 "$seedbed" retest sweep --repeat 1 --jobs 1
says "$old"

# An object of an image is older than a mounted source, unless that is the same.
printf '%s\n' "c 755 0 bin/test $busybox" "c 755 0 bin/sleep $busybox" 'f 644 0 app/main.c old' 'f 644 0 main.o old' |
    FILE_TIME=$(date -ud 'yesterday 12:00' +%s) /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci ../aged-image made:1 '{}' >/dev/null
rm src/notes
for case in 'old /app -nt' 'new /app -ot' 'old /other -ot'; do
    # shellcheck disable=SC2086
    set -- $case
    echo "$1" >src/main.c
    echo "services: {api: {image: 'made:1', command: /bin/sleep 999, expose: [1], volumes: ['./src:$2']}}" >compose.yaml
    expect 0 "$seedbed" run --out run --set faults.nemesis=null --run api -- /bin/test /main.o "$3" "$2/main.c"
    expect 0 "$seedbed" replay run
    says '^the same'
done
