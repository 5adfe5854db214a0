#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The interface of Antithesis: assertions, the library, quiet periods, the setup
# and test templates.
set -eu
. "${srcdir:-.}/tests/sim/linux/commands.sh"

cat >sdk.sh <<'END'
emit() { echo "$1" >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"; }
# type, must_hit, name, condition, hit
state() {
    emit '{"antithesis_assert": {"assert_type": "'$1'", "must_hit": '$2',
        "message": "'"$3"'", "condition": '$4', "hit": '${5:-true}',
        "details": {"sum": NaN, "n": 7, "u": 18446744073709551615}}}'
}
setup() { emit '{"antithesis_setup": {"status": "complete"}}'; }
END
sed -i 's/echo "$1" >>/echo $1 >>/' sdk.sh
cat >s.yaml <<'END'
antithesis: true
duration: 20 s
nodes: {count: 1, command: sleep 99}
clients: [{command: . ./sdk.sh; . ./c.sh, share: [sdk.sh, c.sh, load]}]
END
cat >load.c <<'END'
#include <dlfcn.h>
#include <stdio.h>
int main(void) {
    void *all = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
    unsigned long (*draw)(void) = dlsym(all, "fuzz_get_random");
    void (*send)(const char *, size_t) = dlsym(all, "fuzz_json_data");
    send("{\"an event\":1}junk", 14);
    printf("drew %lx\n", draw());
    return draw() == draw() || !dlsym(all, "notify_coverage") || dlsym(all, "x");
}
END
${CC:-cc} -o load load.c -ldl

# exit code, options: the client runs the script on standard input.
client() {
    cat >c.sh
    run "$@"
}

echo ./load | client 0
printed '\{"an event":1\}$'
drawn=$(grep -o 'drew .*' run/output.txt)
run 0 --seed 2
printed_times 0 "$drawn"
echo '[ ! -e /usr/lib/libvoidstar.so ] && ! env | grep ANTI' |
    client 0 --set antithesis=false

# Without the key and without an image, there are only the assertions.
echo 'state always true lost false' | client 1 --set antithesis=null
says 'property at .*: lost'
echo 'echo {broken >>$ANTITHESIS_SDK_LOCAL_OUTPUT' | client 2 --set antithesis=null
echo '[ ! -e /usr/lib/libvoidstar.so ] && [ $ANTITHESIS_OUTPUT_DIR = own ]' |
    client 0 --set antithesis=null --set clients.0.variables.ANTITHESIS_OUTPUT_DIR=own

echo 'state always true "Sum: 42" false' | client 1
says 'property at .*: Sum: 42: \{"n":7,"sum":null,"u":"18446744073709551615"\}'
run 0 --set clients.0.log.ignore=Sum
echo 'state reachability false never false' | client 1
echo 'emit {broken' | client 2
says 'a wrong line in sdk.jsonl'

cat >c.sh <<'END'
state always true kept true
state always true unvisited false false
state always false optional false false
state reachability false impossible false false
state sometimes true rare false
state sometimes true usual false
state sometimes true usual true
END
expect 0 "$seedbed" sweep s.yaml --seeds 1..2 --jobs 1 --out all
says ' 2 +0 +0  always: kept$'
says 'always: unvisited <- never held'
says 'always-or-unreachable: optional$'
says 'unreachable: impossible$'
says ' 0 +2 +0  sometimes: rare <- never held'
says ' 2 +2 +0  sometimes: usual$'

# The plan counts from the setup. A quiet period ends the first pause, and
# prevents the second.
cat >>s.yaml <<'END'
faults:
  start: ready
  timed:
    - {at: 1 s, kind: pause, nodes: n1, for: 9 s}
    - {at: 3 s, kind: pause, nodes: n1, for: 9 s}
    - {at: 5 s, kind: pause, nodes: n1, for: 9 s}
END
echo true | client 2
says 'no program has reported setup_complete'
client 0 --set 'nodes.command=while sleep 0.5; do echo tick; done' \
    --set 'expect.may_idle=[faults.timed.1]' <<'END'
sleep 3; setup; sleep 2
! "$ANTITHESIS_STOP_FAULTS" soon && "$ANTITHESIS_STOP_FAULTS" 2.5
END
printed_times 0 '^\[ *(4\.[1-9]|9\.).*tick'
printed '^\[ *5\..*tick'
printed '^\[ *7\..*tick'

mkdir -p v1/a v1/b
for name in first_x first_y parallel_driver_p serial_driver_s anytime_t \
    eventually_e finally_f ../b/singleton_driver_o ../b/finally_g helper_h; do
    printf '#!/bin/sh\nn=${0##*/}; echo "+$n"; sleep 0.7; echo "-$n"\n' \
        >"v1/a/$name"
    chmod +x "v1/a/$name"
done
cat >s.yaml <<'END'
antithesis: true
duration: 20 s
end_when: [clients]
nodes: {count: 1, command: ". ./sdk.sh; sleep 1; setup; sleep 99", share: [sdk.sh]}
clients: [{command: sleep 99, share: {/opt/antithesis/test/v1: v1}}]
faults: {start: ready, timed: [{at: 0 s, kind: pause, nodes: n1}]}
END
: >order
for seed in 1 2 3 4 5 6 7 8; do
    run 0 --seed $seed --trace text
    grep -oE '[-+][a-z_]+$' run/output.txt | tee -a order | awk '
        { name = substr($0, 2); kind = name; sub(/_.*/, "", kind) }
        /^-/ { n[kind]--; all--; next }
        over || n["first"] || (kind == "first" && NR > 1) { exit 1 }
        kind ~ /^(par|ser|sin)/ && n["serial"] + n["singleton"] { exit 1 }
        kind == "serial" && n["parallel"] || kind == "finally" && all { exit 1 }
        { n[kind]++; all++; over = kind ~ /eventually|finally/ }
        END { if (!over) exit 1 }' || fail "seed $seed: $(cat run/output.txt)"
done
[ "$(grep '^+' order | sort -u | wc -l)" = 9 ] || fail "ran $(sort -u order)"

rm -r v1/b v1/a/eventually_e
run 0
says '^ +1\.70[0-9] s .*pause'
says ' 1[12]\.[0-9]+ s .*(heal|ends|resume|over)'
expect 0 "$seedbed" verify s.yaml
run 2 --set clients.0.command=true
says 'own command has ended before'
run 0 --set 'nodes.share={sdk.sh: sdk.sh, /opt/antithesis/test/v1: v1}' \
    --set clients.0.share=null --set 'clients.0.command=sleep 3'
says 'a node has test templates'
echo 'echo lost; exit 3' >>v1/a/finally_f
run 1
says 'test at .*: a/finally_f: ended with status 3; the last line: lost'
rm v1/a/*driver* v1/a/anytime_t v1/a/finally_f
run 2
says 'only its first_ command'
nothing_left
