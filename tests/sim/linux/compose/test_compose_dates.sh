#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A stale file stays older than its source, and clean clones have one digest.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
unset COMPOSE_FILE COMPOSE_PROFILES COMPOSE_PROJECT_NAME
disable_tools gnuplot docker podman skopeo
cd "$folder"
requires_commands
requires git
mkdir -p one/src one/build
cd one
cat >compose.yaml <<'END'
name: dates
x-here: &here {image: none, command: sleep 999, x-seedbed: {image: null}}
services:
  db: {<<: *here, volumes: ["./src:/src"]}
  api: {<<: *here, volumes: ["./src:/src", "./build:/build", "./single:/single"]}
END
run() {
    expect 0 "$seedbed" run --set faults.nemesis=null --out "$folder/run" --run api -- "$@"
}
touch src/a.in src/a.txt src/größe single build/kept

# Without Git, and across mounts. The archive keeps the order.
touch -d '3 days ago' build/a.o
touch -d '2 days ago' single
run test /build/a.o -ot /single -a /single -ot /src/a.in
expect 0 "$seedbed" pack "$folder/run"
rm -r build/a.o "$folder/run"
(cd / && expect 0 "$seedbed" replay "$folder/run.tar.gz" && says '^the same')

git init -q . && git add . && git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qm first
git clone -q . ../two
for clone in one two; do
    cd ../$clone
    [ $clone = one ] || touch -d '5 days ago' src/größe build/kept
    run ls -lR --full-time /src /build /single
    grep '"digest"' "$folder/run/run.json" >"$folder/$clone.digest"
done
cmp "$folder/one.digest" "$folder/two.digest" || fail "two clones differ"

# A pull just after a build. A later product does not become stale.
touch -d '2020-01-01 00:00:00.1' build/a.o src/a.txt
touch -d '2020-01-01 00:00:00.2' src/a.in build/b.o
run test /build/a.o -ot /src/a.in -a ! /build/b.o -ot /src/a.in
rm build/*.o
# The product is committed, and its source edited.
echo edit >src/a.in
run test /src/a.txt -ot /src/a.in
git add src
run test /src/a.txt -ot /src/a.in

# With a makefile, a commit or a pull does not hide an edit.
commit() { git add . && git -c user.name=a -c user.email=a@b -c commit.gpgsign=false commit -qm next; }
touch Makefile && commit
git clone -q . ../pulled
echo again >src/a.in && commit
run test /src/a.txt -ot /src/a.in
(cd ../pulled && git pull -q && run test /src/a.txt -ot /src/a.in)
touch other && commit
run test /src/a.txt -ot /src/a.in
for depth in 1 9; do
    git clone -q --depth $depth "file://$folder/two" ../$depth && cd ../$depth
    touch -d "$depth days ago" src/a.txt && touch -d '5 days ago' src/a.in
    run ls -lR --full-time /src /build /single
    grep '"digest"' "$folder/run/run.json" >"$folder/$depth.digest"
done
cmp "$folder/1.digest" "$folder/9.digest" || fail "a shallow clone differs"
