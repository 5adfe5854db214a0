#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# ./autogen.sh demo, on a project of one file: it keeps users' files, recovers
# from a killed compiler and a moved checkout, and shows why a build failed.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"

unset MAKEFLAGS MAKELEVEL
mkdir -p "$folder/one/tests" "$folder/one/build/out"
cd "$folder/one"
cp "$srcdir/autogen.sh" .
touch debian-packages Makefile.in
echo results >build/out/mine
echo 'cat build/main.o' >tests/demo.sh
cat >configure <<'END'
#!/bin/sh
cat >Makefile <<EOF
abs_top_builddir = $PWD
simulator: main.o
main.o: ; echo "  CC       main.o"; echo "built in \$(abs_top_builddir)" >main.o
clean: ; rm main.o
EOF
END
chmod +x configure

expect 0 ./autogen.sh demo
says "^built in $PWD/build\$"
says_not CC
grep -q 'CC  *main.o' build/build.log || fail "the log lacks the compiler's output"

: >build/main.o
expect 0 ./autogen.sh demo
says "^built in $PWD/build\$"

cd "$folder"
mv one two
expect 0 two/autogen.sh demo
says "^built in $folder/two/build\$"
[ "$(cat two/build/out/mine)" = results ] || fail "the user's results are lost"

echo 'simulator: ; echo "main.c:1: error: no"; false' >>two/build/Makefile
expect 1 two/autogen.sh demo
says_not '^built in'
grep -q '^main.c:1: error: no$' stderr || fail "no reason: $(cat stderr)"

expect 254 two/autogen.sh demo --fast
complains "autogen.sh: found 'demo --fast', expected demo, check, check-all, fastest, tarball, setup or nothing"
