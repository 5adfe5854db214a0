#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Bring your own companion: the simulator learns the words and the checks of the
# example from a shared object, and says in one line why it cannot use one.
# test_companion.sh [SEEDBED ECHO.SO ECHO STUCK.SO]; default: those of the build.
set -eu

. "${srcdir:-.}/tests/helpers/command.sh"
disable_tools gnuplot
seedbed=${1:-./seedbed}
object=${2:-$PWD/tests/nodes/echo.so}
process=${3:-$PWD/tests/nodes/echo}
stuck=${4:-$PWD/tests/nodes/echo_stuck.so}
scenario=$srcdir/tests/scenarios/echo-ring.yaml

# exit code, what it must print, arguments of seedbed
expect() {
    want=$1 text=$2 code=0
    shift 2
    "$seedbed" "$@" >"$folder/said" 2>&1 || code=$?
    [ $code = "$want" ] && grep -q -e "$text" "$folder/said" ||
        fail "$*: $code, expected $want and '$text': $(cat "$folder/said")"
}

# Messages have names, whether the program has the companion or the scenario
# names it.
expect 0 ^PASS run "$scenario" --set "nodes.program=$object" \
    --trace text --out "$folder/object"
expect 0 ^PASS run "$scenario" --set "nodes.program=$process" \
    --set "nodes.companion=$object" --isolation process --trace text \
    --out "$folder/process"
cmp "$folder/object/trace.txt" "$folder/process/trace.txt" ||
    fail "the isolations differ"
grep -q 'echo 2 > answer to 1 m[0-9.]*: count 1;' "$folder/object/trace.txt" ||
    fail "found no answer in $(head -n 40 "$folder/object/trace.txt")"

# Metrics are in run.json and criteria, and the story has a line of the watcher.
expect 0 'node 3 counts on from [1-9]' run "$scenario" --out "$folder/metric" \
    --set "nodes.program=$object" \
    --set 'expect.criteria=["echo_answers >= 100"]'
grep -q '"echo_answers" : 1[0-9][0-9]$' "$folder/metric/run.json" ||
    fail "found no metric in $(cat "$folder/metric/run.json")"
expect 1 'echo_answers >= 1000: it was 1' run "$scenario" --no-out \
    --set "nodes.program=$object" \
    --set 'expect.criteria=["echo_answers >= 1000"]'
expect 254 'found "echo_answers", expected leader' run "$scenario" --no-out \
    --set 'expect.criteria=["echo_answers >= 100"]'

# A script and many companions have more metrics than a run has room for.
cat >"$folder/many.c" <<'EOT'
#include "nodes/node_companion.h"
#define FOUR(x) x "a", x "b", x "c", x "d"
static void *watch(const NodeWatch *watch) { return 0; }
static void event(void *watcher, const NodeEvent *event) {}
static void release(void *watcher) {}
static const char *const metrics[] = {
    FOUR("x" NAME), FOUR("y" NAME), FOUR("z" NAME), FOUR("w" NAME), 0};
static const NodeCompanion companion = {
    .abi = COMPANION_ABI, .size = sizeof companion, .name = NAME,
    .watch = watch, .event = event, .free = release, .metrics = metrics};
const NodeCompanion *seedbed_companion(void) { return &companion; }
EOT
groups=
for n in $(seq 14); do
    ${CC:-cc} -I"$srcdir" -DNAME="\"m$n\"" -shared -fPIC -o "$folder/m$n.so" "$folder/many.c"
    groups="$groups{count: 1, program: echo, companion: $folder/m$n.so},"
done
expect 2 'a run has room for 359 metrics' run "$scenario" --no-out \
    --set "nodes={groups: [$groups]}" --set duration=1s --set 'faults={}' --set 'expect={}' \
    --set 'clients=[{script: "for i = 1, 128 do count([[s]] .. i) end"}]'

# A companion may be older than a built-in metric of the same name.
cat >"$folder/older.c" <<'EOT'
#include "nodes/node_companion.h"
static void *watch(const NodeWatch *watch) { watch->measure(watch, 0, 7); return 0; }
static void event(void *watcher, const NodeEvent *event) {}
static void release(void *watcher) {}
static const char *const metrics[] = {"steady_latency_max_ns", "steady_availability_ppb",
    "startup_ns", "gpu_utilisation_ppb", "steady_task_turnaround_max_ns", "takeover_count", 0};
static const NodeCompanion companion = {
    .abi = COMPANION_ABI, .size = sizeof companion, .name = "older",
    .watch = watch, .event = event, .free = release, .metrics = metrics};
const NodeCompanion *seedbed_companion(void) { return &companion; }
EOT
${CC:-cc} -I"$srcdir" -shared -fPIC -o "$folder/older.so" "$folder/older.c"
expect 0 ^PASS run "$srcdir/tests/scenarios/raft-single.yaml" --out "$folder/older" \
    --set "nodes.companion=$folder/older.so" \
    --set 'expect.criteria=[steady_latency_max_ns <= 7 ns, availability >= 1%]'
! grep 'availability 0' "$folder/said" || fail "the summary shows its own metric"
[ "$(grep -o '"steady_latency_max_ns" : [0-9]*' "$folder/older/run.json")" = \
    '"steady_latency_max_ns" : 7' ] || fail "not its own: $(cat "$folder/older/run.json")"
expect 0 ^PASS run "$scenario" --no-out --set "nodes.companion=$folder/older.so" \
    --set 'expect={criteria: [takeover_count <= 0]}'

# A sweep knows the situations.
expect 0 'coverage  *[1-9]' sweep "$scenario" --seeds 1..4 \
    --set "nodes.program=$object" --out "$folder/states"
grep -aq 'no leader, a node that counts again' "$folder"/states/results.sqlite* ||
    fail "found no situation in the results"

# The client program is known where the companion is, and so are its facts.
clients='clients=[{program: greeter, think: 5 ms}]'
expect 0 'clients  *[1-9][0-9]* ok' run "$scenario" --set "$clients" \
    --set "nodes.program=$object" --trace text --out "$folder/clients"
grep -q 'client 6 \* echo.heard: count 1$' "$folder/clients/trace.txt" ||
    fail "found no fact in $(grep 'client 6' "$folder/clients/trace.txt")"
expect 254 'found "greeter", expected one of' run "$scenario" --no-out \
    --set "$clients"

# A node that misbehaves fails the run, its replay and a sweep.
expect 1 'echo-count at .*, node [1-5]: answered 1 after 1' \
    run "$scenario" --set "nodes.program=$stuck" --out "$folder/stuck"
expect 1 'echo 2 > answer to 1' replay "$folder/stuck" --print-trace
expect 1 'echo-count: answered # after #' sweep "$scenario" --seeds 1..4 \
    --set "nodes.program=$stuck" --out "$folder/sweep"
expect 0 report.html report "$folder/stuck"
grep -q "What must hold: the counts in the answers of a node grow\." \
    "$folder/stuck/report.html" || fail "the report does not explain the check"
# Nobody asks.
expect 0 ^PASS run "$scenario" --set "nodes.program=$stuck" \
    --set expect.safety=false --no-out

# What a clog holds is told once, when the program sends it: later messages to
# others overtake it, and it leaves even after its sender was killed.
cat >"$folder/clog.yaml" <<EOF
duration: 4 s
nodes: {count: 3, program: $object}
clients: [{program: greeter, count: 2, think: 5 ms}]
faults:
  timed:
    - {at: 1 s, kind: clog, nodes: n3, to: n2, for: 1 s}
    - {at: 1.5 s, kind: kill, nodes: n3, for: 100 ms}
    - {at: 1.8 s, kind: clog, nodes: n3, to: n1, for: 1 s}
EOF
expect 0 ^PASS run "$folder/clog.yaml" --trace text --out "$folder/clog"
grep -q 'hold what goes to 2' "$folder/clog/trace.txt" || fail "nothing was held"
sent=$(grep -c '> answer to .* m[0-9.]*: ' "$folder/clog/trace.txt")
grep -q "\"echo_answers\" : $sent\$" "$folder/clog/run.json" ||
    fail "$sent answers, but: $(grep echo_answers "$folder/clog/run.json")"

# A folder that was moved with its files is complete.
mkdir "$folder/away"
cp "$object" "$folder/words.so"
expect 0 ^PASS run "$scenario" --set "nodes.companion=$folder/words.so" \
    --out "$folder/moved"
mv "$folder/words.so" "$folder/moved"
expect 0 'greeting to 2' replay "$folder/moved" --print-trace

# A text that is too long for the trace ends with three dots.
cat >"$folder/long.c" <<'EOT'
#include <stdio.h>
#include "nodes/node_companion.h"
static bool message(const NodeMessage *message, char *name, size_t name_size,
                    char *says, size_t says_size)
{
    snprintf(name, name_size, "long");
    snprintf(says, says_size, "%01000d", 7);
    return true;
}
static const NodeChannel channels[] = {{"long", CHANNEL_ECHO}, {0}};
static const NodeCompanion companion = {
    .abi = COMPANION_ABI, .size = sizeof companion, .name = "long",
    .channels = channels, .message = message};
const NodeCompanion *seedbed_companion(void) { return &companion; }
EOT
${CC:-cc} -I"$srcdir" -shared -fPIC -o "$folder/long.so" "$folder/long.c"
expect 0 ^PASS run "$scenario" --set "nodes.companion=$folder/long.so" \
    --trace text --out "$folder/long"
grep -q 'long 2 < long from 1 m[0-9.]*: 0*\.\.\.$' "$folder/long/trace.txt" ||
    fail "found no dots in $(head -n 20 "$folder/long/trace.txt")"

# What cannot be used: one line, before anything runs.
refuse() {
    expect 254 "$2" run "$scenario" --set "nodes.companion=$1" --no-out
    [ "$(wc -l <"$folder/said")" = 1 ] || fail "$1: $(cat "$folder/said")"
}
refuse "$folder/none.so" 'nodes.companion: cannot load .*none.so: no such file$'
refuse ./ 'nodes.companion: cannot load \./: not a regular file$'
refuse "$scenario" 'nodes.companion: cannot load .*echo-ring.yaml'

# What follows "bad.so" in the line, a C source
refuse_source() {
    rm -f "$folder/bad.so"
    printf '#include "nodes/node_companion.h"\n%s\n' "$2" >"$folder/bad.c"
    ${CC:-cc} -I"$srcdir" -shared -fPIC -o "$folder/bad.so" "$folder/bad.c"
    refuse "$folder/bad.so" "nodes.companion: .*bad.so$1"
}
get='const NodeCompanion *seedbed_companion(void)'
refuse_source ': does not export seedbed_companion()$' 'int other;'
refuse_source ': its seedbed_companion() returned NULL$' "$get { return 0; }"
refuse_source ' died while it was loaded: died of SIGABRT' \
    'void abort(void); __attribute__((constructor)) static void f(void) { abort(); }'
refuse_source ': its companion cannot be read: died of SIGSEGV in seedbed_comp' \
    "$get { *(volatile int *)0 = 1; return 0; }"
refuse_source ': its companion cannot be read: ended with status 0$' \
    "void _exit(int); $get { _exit(0); }"
# the same, members of the companion, what they need
while IFS='|' read -r text members needed; do
    refuse_source ": $text" "$needed
static const NodeCompanion companion = {
    .abi = COMPANION_ABI, .size = sizeof companion, .name = \"c\", $members};
$get { return &companion; }"
done <<'EOT'
its companion was built for ABI 77 .* this is ABI 1|.abi = 77|
its companion was built for ABI 1 with 9999 bytes|.size = 9999|
its companion was built for ABI 1 with 0 bytes|.size = 0|
its companion has no name|.name = 0|
its companion has one of watch, event and free|.free = f|static void f(void *data) {}
found channel 64 of 'x', expected 1 to 63|.channels = x|static NodeChannel x[] = {{"x", 64}, {0}};
found id 7 of fact 'x', expected 1000 to 65535|.facts = x|static NodeFact x[] = {{"x", 7}, {0}};
facts 'x' and 'y' have the same id 1000|.facts = x|static NodeFact x[] = {{"x", 1000}, {"y", 1000}, {0}};
check 'x' has no text|.checks = x|static NodeCheck x[] = {{"x"}, {0}};
its companion cannot be read: died of SIGSEGV|.metrics = (void *)16|
found metric 'A', expected up to 31 of a-z|.metrics = x|static const char *const x[] = {"A", 0};
found metric 'x' twice|.metrics = x|static const char *const x[] = {"x", "y", "x", 0};
found metric 'crashes', which every run has|.metrics = x|static const char *const x[] = {"crashes", 0};
found a meaning of 'x', expected one of its metrics|.metric_meanings = x|static NodeMetric x[] = {{"x"}, {0}};
found sense 4 of metric 'x'|.metrics = n, .metric_meanings = x|static const char *const n[] = {"x", 0}; static NodeMetric x[] = {{"x", 0, 4}, {0}};
found a wrong title of metric 'x'|.metrics = n, .metric_meanings = x|static const char *const n[] = {"x", 0}; static NodeMetric x[] = {{"x", "a\tb"}, {0}};
found more than 14 situations|.situations = x|static const char *const x[] = {"", "", "", "", "", "", "", "", "", "", "", "", "", "", "", 0};
found client program 'kv', which exists already|.clients = x|static NodeClient x[] = {{"kv"}, {0}};
client program 'x' is not for ABI 4, or lacks make|.clients = x|static NodeClient x[] = {{"x"}, {0}};
found client program 'x' twice|.clients = x|static void *m(const NodeSetup *s, char *e, size_t n) { return 0; } static void s(void *n, const Input *i, struct Effects *fx) {} static void f(void *n) {} static NodeProgram p = {NODE_ABI, "x", "", m, s, f}; static NodeClient x[] = {{"x", &p}, {"x", &p}, {0}};
found number 5 of operation 'x', expected 128 to 255|.operations = x|static NodeOperation x[] = {{"x", 5}, {0}};
operations 'x' and 'y' have the same number 128|.operations = x|static NodeOperation x[] = {{"x", 128}, {"y", 128}, {0}};
EOT

# It ends the simulator during the run: what it does in watch(), in event(), in
# free() and in message().
while IFS='|' read -r text watch event free message; do
    cat >"$folder/bad.c" <<EOT
#include <stdlib.h>
#include "nodes/node_companion.h"
static void *watch(const NodeWatch *watch) { $watch; return 0; }
static void event(void *watcher, const NodeEvent *event) { $event; }
static void release(void *watcher) { $free; }
static bool message(const NodeMessage *message, char *name, size_t name_size,
                    char *says, size_t says_size) { $message; return false; }
static const NodeChannel channels[] = {{"bad", CHANNEL_ECHO}, {0}};
static const NodeCompanion companion = {
    .abi = COMPANION_ABI, .size = sizeof companion, .name = "bad",
    .watch = watch, .event = event, .free = release,
    .channels = channels, .message = message};
$get { return &companion; }
EOT
    rm -f "$folder/bad.so"
    ${CC:-cc} -I"$srcdir" -shared -fPIC -o "$folder/bad.so" "$folder/bad.c"
    expect 255 "the companion $folder/bad.so failed at $text" run "$scenario" \
        --set "nodes.companion=$folder/bad.so" --trace text --out "$folder/bad"
    [ "$(wc -l <"$folder/said")" = 1 ] || fail "$text: $(cat "$folder/said")"
done <<'EOT'
0.000000000 s: ended with status 0$|exit(0)|||
1.[0-9]* s: ended with status 7$||if (event->at > 1000000000) exit(7)||
[1-9][0-9.]* s: died of SIGABRT in release()$|||abort()|
0.[0-9]* s: died of SIGABRT in message()$||||abort()
EOT
