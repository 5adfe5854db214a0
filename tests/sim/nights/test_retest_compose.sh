#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Without options, retest takes today's files of a Compose project.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"
unset COMPOSE_FILE COMPOSE_PROFILES COMPOSE_PROJECT_NAME
available_busybox || exit 77
requires /usr/bin/python3
disable_tools docker podman skopeo
export XDG_CACHE_HOME="$folder/cache" SEEDBED_IMAGES="$folder/images"

# the content of /version
build_image() {
    rm -rf "$SEEDBED_IMAGES"
    printf '%s\n' "c 755 0 bin/sh $busybox" 'l 777 0 bin/sleep sh' "f 644 0 version $1" |
        /usr/bin/python3 -S "$srcdir/tests/sim/linux/make_image.py" oci "$SEEDBED_IMAGES" box:latest '{}' >/dev/null
}
build_image old

# exit code, folder, options
retest() {
    code=$1
    shift
    expect "$code" "$seedbed" retest --jobs 1 --repeat 1 "$@"
}

# the volumes of the service, those of the tests, the files that these expect
project() {
    cd "$(mktemp -d "$folder/project.XXXXXX")"
    cat >compose.yaml <<END
services:
  api: {image: box, command: sleep 999, volumes: [$1]}
  tests: {image: box, command: sh /app/test.sh, volumes: [$2]}
END
    touch old.txt
    echo false >test.sh
    expect 1 "$seedbed" run compose.yaml --tests tests --out out/old
    retest 1 out/old --out again
    echo "cd /app; [ \"\$(echo *)\" = '$3' ]" >test.sh
    mv old.txt new.txt
    retest 0 out/old --out again --junit results.xml
}
project '' .:/app 'compose.yaml new.txt test.sh'
project '' .:/app:ro 'compose.yaml new.txt test.sh'
project .:/app .:/app 'compose.yaml new.txt test.sh'
# A single file in a volume does not bring its folder along.
project '' '/app, ./test.sh:/app/test.sh' test.sh

echo 'grep -q new /version' >test.sh
retest 1 out/old
build_image new
retest 0 out/old

# The checkout around the current folder counts, with its Compose file.
first=$PWD
mkdir -p ../second/below ../other
cp compose.yaml ../second
cd ../second/below
# shellcheck disable=SC2016  # the test's shell expands it
echo '[ -n "$FIXED" ]' >../test.sh
retest 1 "$first/out/old"
says 'settings came from .*/second/compose.yaml$'
sed -i 's/tests: {/&environment: [FIXED=1], /' ../compose.yaml
retest 0 "$first/out/old"
# Another project is no checkout of this one.
cd ../../other
echo false >test.sh
echo 'services: {web: {image: box, command: sleep 9}, tests: {image: box, command: sh -c false}}' >compose.yaml
retest 0 "$first/out/old"
says 'files came from .*/project\.'
# An older folder lacks its options, but still gets this checkout's files.
rm "$first/out/old/source.json"
cd ../second
retest 1 "$first/out/old"
says 'stored settings were used'
says 'files came from .*/second$'
