#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# A run folder has the user's program, and repeats its run without the original.
# shellcheck disable=SC2154  # $seedbed and others come from command.sh
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot

cd "$folder"
ring=$scenarios/echo-ring.yaml
mkdir mine
cp "$build/tests/nodes/echo_stuck.so" mine/node.so
cp "$build/tests/nodes/echo" mine/server
cp "$build/tests/nodes/echo.so" mine/names.so

# PART FILE: stderr says that this copy runs.
warns() {
    grep -qxF "seedbed: running the stored $1 $2 with your rights; use only \
folders that you trust" stderr || fail "no warning about $2: $(cat stderr)"
}

expect 1 "$seedbed" run "$ring" --set nodes.program=mine/node.so --out stuck
expect 0 "$seedbed" run "$ring" --set nodes.program=mine/server \
    --set nodes.companion=mine/names.so --isolation process --out process
cmp mine/node.so stuck/program/node.so || fail "no copy"
expect 1 "$seedbed" replay stuck
[ ! -s stderr ] || fail "a warning about the original: $(cat stderr)"

# A copy is no reason to keep an earlier folder, and neighbours share it, unless
# they are written at the same moment.
expect 1 "$seedbed" run "$ring" --set nodes.program=mine/node.so --out stuck
[ ! -e stuck.~1~ ] || fail "the earlier folder was kept"
expect 1 "$seedbed" sweep "$ring" --set nodes.program=mine/node.so --seeds 1..2 \
    --set 'expect={}' --set 'expect.criteria=["echo_answers >= 100000"]' \
    --vary expect.safety=true,false --jobs 1 --out sweep
[ "$(stat -c %h sweep/failures/*/program/node.so | xargs)" = '2 2' ] ||
    fail "the failures of a sweep do not share their program"

# After the next build, a replay runs that build, and says how to run the copy.
cp "$build/tests/nodes/echo.so" mine/node.so
expect 1 "$seedbed" replay stuck
says '^The likely reason: the program of the nodes has changed'
[ ! -s stderr ] || fail "a warning about no copy: $(cat stderr)"
expect 1 sh -c "$(sed -n 's/^to run the stored copy instead: //p' stdout)"
says '^the same: VIOLATED'
for verb in shrink why; do
    "$seedbed" $verb stuck >stdout 2>stderr && fail "$verb has run the copy"
    grep -q 'does not fail as before' stderr || fail "$verb: $(cat stderr)"
    grep -q -- '--program stuck/program/node.so' stderr || fail "$(cat stderr)"
    expect 254 "$seedbed" $verb stuck --program none.so
done
expect 0 "$seedbed" shrink stuck --program stuck/program/node.so --out of-copy
expect 1 "$seedbed" replay of-copy
says '^the same: VIOLATED'
expect 0 "$seedbed" why stuck --program stuck/program/node.so --futures 2 \
    --points 1 --no-pictures --out why-of-copy
expect 1 "$seedbed" replay stuck --program mine/node.so
says '^The likely reason: the program of the nodes has changed'
[ ! -s stderr ] || fail "a warning about no copy: $(cat stderr)"
expect 0 "$seedbed" run stuck/scenario.yaml --plan stuck/plan.yaml --out fixed
cmp mine/node.so fixed/program/node.so || fail "another build shares the copy"

# bisect repeats each run with the build that made it.
for pair in 'stuck fixed' 'fixed stuck'; do
    # shellcheck disable=SC2086  # two folders
    expect 1 "$seedbed" bisect $pair
    says 'alike; event [0-9]+ at .* differs'
    warns program stuck/program/node.so
done
cp -R stuck bare
rm -r bare/program
expect 1 "$seedbed" bisect bare fixed
says '^bare: the repeated run has another digest'
says '^the runs begin to differ between event'

# The traces of the new build stay apart from those of the stored run.
expect 1 "$seedbed" replay stuck --program stuck/program/node.so --trace text
says '^stuck/trace.txt$'
cp stuck/trace.txt evidence
expect 1 "$seedbed" replay stuck --trace text --capture pcap
says '^stuck/replayed/trace.txt$'
expect 0 "$seedbed" replay stuck --trace text --capture pcap --until 1ms
cmp evidence stuck/trace.txt || fail "the new build has replaced the trace"
[ "$(echo stuck/capture* stuck/replayed*/*)" = \
    'stuck/capture* stuck/replayed/capture.pcap stuck/replayed/trace.txt' ] ||
    fail "$(ls -R stuck)"
# Another build with the same digest adds files, but replaces none.
{ cat stuck/program/node.so && echo; } >alike.so
expect 1 "$seedbed" replay stuck --program ./alike.so --trace text --capture pcap
says '^stuck/replayed/trace.txt$'
says '^stuck/capture.pcap$'

expect 254 "$seedbed" replay stuck --program none.so
complains "seedbed replay: --program: found 'none.so', expected the file of a \
shared object or an executable"

# Another machine: no originals, an odd path, and no permission to execute.
rm -r mine
far='a "far": #place'
mkdir "$far"
cp -R stuck process "$far"
chmod 644 "$far/process/program/server"
expect 1 "$seedbed" replay "$far/stuck" --json
json same=true program_stored=true program_changed=false
expect 0 "$seedbed" replay "$far/process" --print-trace
says 'echo 2 > answer to 1'
warns program "$far/process/program/server"
warns companion "$far/process/companion/names.so"
expect 0 "$seedbed" report "$far/stuck"
warns program "$far/stuck/program/node.so"
expect 0 "$seedbed" bisect stuck "$far/stuck"
expect 0 "$seedbed" shrink "$far/stuck" --jobs 1
mv "$far/stuck/shrunk" shrunk
grep -q "$folder/mine/node.so" shrunk/scenario.yaml ||
    fail "the shrunk scenario names a copy: $(cat shrunk/scenario.yaml)"
rm -r "$far"
expect 1 "$seedbed" replay shrunk
warns program shrunk/program/node.so
says '^the same: VIOLATED'
# Only the verbs that repeat a run use the copy.
expect 254 "$seedbed" run stuck/scenario.yaml --no-out

# A script with further files, also above its folder.
mkdir -p src/bin src/lib/deep src/lib/__pycache__
cat >src/bin/node <<'END'
#!/bin/sh
. "${0%/*}/words.sh"
exec "${0%/*}/../lib/deep/$server" "$@"
END
chmod +x src/bin/node
echo server=server >src/bin/words.sh
cp "$build/tests/nodes/echo" src/lib/deep/server
touch src/lib/.hidden src/lib/__pycache__/cached src/bin/other
set -- "$ring" --isolation process --set nodes.program=src/bin/node \
    --set duration=300ms --set 'expect={}' \
    --set 'expect.criteria=["messages_sent >= 100000"]'
for verb in run 'sweep --repeat 1'; do
    # shellcheck disable=SC2086  # a verb and its options
    expect 1 "$seedbed" $verb "$@" --out "bare-${verb%% *}"
    grep -q 'warning: the modules that .*/src/bin/node may load are not stored' stderr ||
        fail "$verb does not warn: $(cat stderr)"
done
expect 1 "$seedbed" run "$@" --set 'nodes.files=[]' --out bare-run
[ ! -s stderr ] || fail "a warning in spite of []: $(cat stderr)"
expect 254 "$seedbed" run "$@" --set 'nodes.files=["*.py"]'
grep -q "nodes.files: found no file '\*.py'" stderr || fail "$(cat stderr)"
expect 1 "$seedbed" run "$@" --set 'nodes.files=["*.sh", ../lib]' --out script
[ "$(cd script/program && find . -type f | sort | xargs)" = \
    './bin/node ./bin/words.sh ./lib/deep/server' ] || fail "$(ls -RA script/program)"
echo '# edited' >>src/bin/words.sh
expect 1 "$seedbed" replay script
says '^to run the stored copy instead: .* script/program/bin/node$'
rm -r src/lib
expect 1 "$seedbed" replay script
warns program script/program/bin/node
says '^the same: VIOLATED'
rm -r src
expect 0 "$seedbed" shrink script --jobs 1 --out script-shrunk
rm script/program/bin/words.sh
expect 254 "$seedbed" replay script
rm -r script
expect 1 "$seedbed" replay script-shrunk
says '^the same: VIOLATED'

# Libraries are found without being named. This one has no soname.
mkdir linked
echo 'int beside(void) { return 1; }' >beside.c
cat >linked.c <<'END'
#include <stdlib.h>
#include "nodes/effects.h"
int beside(void);
static void *make(const NodeSetup *setup, char *error, size_t size)
{ return malloc((size_t)beside()); }
static void step(void *node, const Input *input, Effects *fx) {}
static const NodeProgram program = {.abi = NODE_ABI, .name = "linked",
    .make = make, .step = step, .free = free};
NODE_EXPORT const NodeProgram *seedbed_node_program(void) { return &program; }
END
${CC:-cc} -shared -fPIC beside.c -o linked/libbeside.so
${CC:-cc} -shared -fPIC -I"$srcdir" linked.c -Llinked -lbeside \
    -Wl,-rpath,"$folder/linked" -o linked/node.so
echo 'nodes: {count: 1, program: linked/node.so}' >linked.yaml
for isolation in inline process; do
    expect 0 "$seedbed" run linked.yaml -i $isolation --out "$far/$isolation"
done
rm -r linked
for isolation in inline process; do
    expect 0 "$seedbed" replay "$far/$isolation"
    warns 'libraries in' "$far/$isolation/libraries"
    says '^the same: PASS'
done

# A damaged copy is not loaded.
cp -R stuck damaged
chmod u+w damaged/program/node.so
truncate -s 2000 damaged/program/node.so
for verb in replay shrink why; do
    expect 254 "$seedbed" $verb damaged
    complains "seedbed $verb: damaged/program/node.so: found a damaged copy, \
expected the hash in run.json; fetch the folder again, or put a build of this \
name into damaged"
done

# Neither is one for another processor, which byte 18 of an ELF file names.
cp -R stuck foreign
chmod u+w foreign/program/node.so
printf '\363' | dd of=foreign/program/node.so bs=1 seek=18 conv=notrunc status=none
expect 254 "$seedbed" replay foreign
grep -q '^seedbed replay: foreign/program/node.so: found code for another processor, expected .*; build it here' stderr ||
    fail "another processor: $(cat stderr)"
cp "$build/tests/nodes/echo_stuck.so" foreign/node.so
expect 1 "$seedbed" replay foreign
says '^the same: VIOLATED'

# A folder of an earlier release has no copy.
rm -r stuck/program
expect 254 "$seedbed" replay stuck
complains "seedbed replay: stuck: cannot load its program $folder/mine/node.so: \
no such file"
nothing_left
