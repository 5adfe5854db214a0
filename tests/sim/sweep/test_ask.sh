#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# seedbed ask finds the answers of scripts whose truth is known.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

sql() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# Lua that knows x and y, then the lines of the question.
scenario() {
    cat >s.yaml <<END
duration: 1 s
nodes:
  count: 1
  config: {x: 1, y: 1}
  script: |
    local x, y = tonumber(config.x), tonumber(config.y)
    $1
question:
END
    shift
    printf '  %s\n' "$@" >>s.yaml
}

# exit code, options: asks, and puts each sentence on one line of stdout.
ask() {
    status=$1
    shift
    expect "$status" "$seedbed" ask s.yaml --out o --restart "$@"
    cp stdout printed
    sed -n '/^ *"answer"/,/^ *\],$/s/^ *"text" *: *"\(.*\)"$/\1/p' o/summary.json >stdout
}

range='vary: {nodes.config.x: {from: 10, to: 1000}}'

scenario 'metric("late", x * y); metric("cost", x, {better = "less"}); metric("plain", x)' \
    "$range" 'each: {nodes.config.y: [1, 10, 1000]}' 'want: highest' 'limits: [late <= 437]'
ask 0
says '^With y = 1, the highest x shown to give late ≤ 437 is 420: it does so in all 80 new seeds, while 440 misses in 26 of 26 seeds\.$'
says '^With 440, 26 of 26 seeds break the limit late ≤ 437 \(median 440, worst 440\)\.$'
says '^Against 10, 420 is worse in cost \(420 against 10\); these are means of 26 seeds\.$'
says '^With y = 10, the highest x .* is 42: '
says '^With y = 1000, no x from 10 to 1000 meets the demand for late ≤ 437: each one tried misses in 100 % of its seeds\.$'
says '^Closest in these runs: with 10, '
says_not plain
grep -q '^"1","420","late <= 437",1,80,0,0,420,420,420,420$' o/answer.csv || fail "$(cat o/answer.csv)"
grep -q 'is 420 with y = 1, 42 with y = 10, and none with y = 1000 (confirmed in all 80 new seeds)\.' o/summary.json || fail "no title"
grep -q 'class="decision">With y = 10, ' o/report.html || fail "the page lacks the answer"
grep -q '(varied)' o/report.html || fail "the page has a fixed x"
# Crossing a limit fails no run.
[ "$(sql o "SELECT count(*) FROM runs WHERE verdict <> 'pass'")" = 0 ] || fail "runs failed"
expect 0 "$seedbed" run s.yaml --no-out --set nodes.config.x=500
says '^  limits +NO late <= 437: 500$'
expect 0 "$seedbed" sweep s.yaml --no-out --seeds 1..3 --vary nodes.config.x=400,500
says '^  limits +3 of 6 runs break question.limits'
expect 0 "$seedbed" report o -m cost
expect 254 "$seedbed" merge all o

ask 0 --set question.each=null --set 'question.limits=[late <= 5000]'
says '^Even the highest x of the range, 1000, gives late ≤ 5000 in all 80 new seeds\.$'

# Values beyond one that missed are no answer, but a valley is.
scenario 'metric("bad", (x >= 100 and x <= 300) and 1 or 0)' "$range" 'want: highest' 'limits: [bad <= 0]'
ask 0
says '^The highest x shown to give no bad is 95: .*, while 100 misses .* \(beyond that gap, 1000 passes again\)\.$'
scenario 'metric("off", math.abs(x - 70))' "$range" 'want: lowest' 'limits: [off <= 6]'
ask 0
says '^The lowest x shown to give off ≤ 6 is 65: '
ask 0 --set 'question.want=lowest off'
says '^The best x is 70: it minimises off \(0 on average\), subject to off ≤ 6 '

# A plateau has one choice, and its ends.
scenario 'metric("off", (x >= 30 and x <= 300) and 5 or 9)' "$range" 'want: lowest off'
ask 0
says '^The best x is [0-9]+ \(3[0-4] to (2[6-9]|30)0 are about as good\): it minimises off \(5 on average\)'

# A rare miss is no boundary, unless the user or a limit of 0 allows none.
scenario 'metric("bad", (x > 500 or x == 500 and math.random(1000) <= 12) and 2 or 0)' \
    'vary: {nodes.config.x: [100, 500, 1000]}' 'want: highest' 'limits: [bad <= 1]'
ask 0
says ' is 500: it does so in 15[789] of 160 new seeds, while 1000 misses '
ask 0 --set question.share=100%
says ' is 100: '
ask 0 --set 'question.limits=[bad <= 0]'
says ' is 100: '

# From 100 on, a seed in ten misses: eight seeds often show none. From 500 on, most do.
scenario 'metric("bad", math.random(100) <= (x >= 500 and 60 or x >= 100 and 10 or 0) and 2 or 0)' \
    "$range" 'want: highest' 'limits: [bad <= 1]'
for seed in 1 1001; do
    ask 0 --seed $seed
    says ' is 95: '
done
ask 0 --set question.share=70%
says '^The highest x shown to give bad ≤ 1 in 70 % of the seeds is 480: it does so in [0-9]+ of 80 new seeds, '
# Chance misses in the search need new seeds before the search may pass them.
scenario 'metric("bad", x == 2 and math.random(100) <= 10 and 2 or 0)' \
    'vary: {nodes.config.x: [1, 2, 3]}' 'want: highest' 'limits: [bad <= 1]'
ask 0 --seed 1
says ' is 1: .*beyond that gap, 3 passes again'
scenario 'metric("bad", math.random(100) <= (x >= 100 and 10 or 0) and 2 or 0)' "$range" 'want: highest' 'limits: [bad <= 1]'

# Only new seeds confirm. No value that could have been chosen has run them.
ask 0 --seed 1001 --jobs 1
first=$(sed -n 's/.*"first_new_seed" *: *"\([0-9]*\)".*/\1/p' o/summary.json)
chosen=$(grep '^"","95",' o/answer.csv | cut -d , -f 4,5)
[ "$chosen $(sql o "SELECT count(*) FROM runs WHERE seed >= $first GROUP BY variant ORDER BY variant LIMIT 1")" = '1,80 80' ] ||
    fail "the confirmation has not 80 seeds of its own"

# Neither jobs nor a break change a run.
runs='SELECT variant, seed, digest FROM runs ORDER BY 1, 2'
sql o "$runs" >one.runs
cp stdout one.answer
ask 0 --seed 1001 --jobs 3
sql o "$runs" | cmp - one.runs
cmp stdout one.answer
sql o 'DELETE FROM runs WHERE seed % 3 = 0 OR variant % 2 = 0'
expect 0 "$seedbed" report o
grep -q 'There is no answer yet' o/report.html || fail "an answer without its runs"
expect 0 "$seedbed" ask s.yaml --out o --resume
sql o "$runs" | cmp - one.runs

# New words need no new runs.
echo '  names: {bad: trouble}' >>s.yaml
expect 0 "$seedbed" ask s.yaml --out o --resume
says 'give trouble'
says '^  this sweep  0 runs'
grep -q 'give trouble' o/report.html || fail "the page has the old words"

# A cluster that has not recovered when the run ends has missed the limit.
cat >s.yaml <<'END'
duration: 3 s
nodes: {count: 3, program: raft-kv}
clients: [{rate: 20/s, timeout: 200 ms}]
faults: {timed: [{at: 1 s, kind: crash, nodes: n1}]}
question: {vary: {nodes.count: [2, 3]}, want: lowest, limits: [progress within 5 s of crash], seeds: 8}
END
ask 0
says ' is 3: '
says '^With 2, 8 of 8 seeds break .*the run ended before the time was up'
# A crash just before the end shows nothing.
ask 2 --set 'faults.timed.0.at=2990 ms'
says '^There is no answer, because no run has measured .*the run ended'

# A limit may hold only because the load ends.
cat >s.yaml <<'END'
duration: 12 s
nodes: {count: 1, program: broker, config: {routing: queue}}
clients:
  - {program: producer, rate: 10/s, stop: 5 s, config: {topics: orders}}
  - {program: consumer, config: {topics: orders, group: shop, processing: 20 ms}}
question: {vary: {clients.0.rate: [20/s, 80/s]}, want: highest, limits: [end-to-end.p99 <= 9 s], seeds: 8}
END
ask 0
says ' is 20/s: '
says '^With 80/s, 8 of 8 seeds break .*the queue keeps growing'
says_not 'piles up'
ask 0 --set clients.0.rate=80/s --set 'question.vary={clients.1.config.processing: [5 ms, 20 ms]}'
says '^With 20 ms, work piles up in 8 of 8 seeds'

# Lists and designs.
scenario 'metric("up_ppb", 1000000000 - 3000000 * x)' 'vary: {nodes.config.x: [2, 1]}' 'want: highest up_ppb'
ask 0 --set question.seeds=8
says '^The better x is 1: against 2, it raises up from 99\.4 % to 99\.7 % '
says_not 'changed nothing'
ask 0 --set question.seeds=8 --set 'question.vary={nodes.config.z: [1, 2]}' \
    --set 'expect.may_idle=[nodes.config.z]'
says '^The z has changed nothing in any run'
scenario 'metric("wait", 100 * x + math.random(20 * y), {title = "the wait"})' \
    'vary: {today: {nodes.config.x: 2}, new: {}}' 'want: lowest wait'
ask 0
says '^The better design is new: against today, it lowers the wait by 4[678] %, from 2[01][0-9] to 1[01][0-9] on average in 80 new seeds\.$'
ask 0 --set 'question.vary={a: {}, b: {nodes.config.y: 1}}'
says '^Neither design is clearly better for the wait '
ask 0 --set 'question.vary={a: {}, slow: {nodes.config.x: 2}, b: {nodes.config.y: 1}}'
says '^The best design is a or b: with no clear difference'
ask 0 --set 'question.vary={nodes.config.x: [3, 1, 2]}' --set question.want=null --set 'question.limits=[wait <= 250]'
says '^The x can be 1 or 2: only these give the wait ≤ 250 in all 80 new seeds\.$'
ask 0 --set 'question.vary={nodes.config.x: [1, 3, 2]}'
says '^The best x is 1: '
says '^From 2 to 1, the wait changes on average by between -'
ask 0 --set 'question.each={nodes.config.y: [1, 2]}'
grep -q 'The best design is new with y = 1 and with y = 2, to minimise the wait' o/summary.json || fail "the title repeats its choice"
ask 0 --set 'question.vary={nodes.config.x: [1, 2]}' --set 'question.limits=[wait >= 200, wait <= 50]'
says '^No x in the list meets the demand for the wait ≤ 50: each one tried misses in 100 % of its seeds\.$'
says '^Closest in these runs: with 2, '
ask 0 --set question.vary=null --set 'question.limits=[wait <= 250]' --set question.seeds=8 --against "$seedbed"
says '^Neither build is clearly better .* both give the wait ≤ 250 in all 8 new seeds\.$'

scenario 'metric("late", tonumber(tostring(config.span):match("%d+")))' \
    'vary: {nodes.config.span: [30..60 ms, 10..20 ms, 2..3 s]}' 'want: highest' 'limits: [late >= 5]' 'seeds: 8'
ask 0
says '^The highest span in the list .* is 30\.\.60 ms: '
ask 0 --set 'question.vary={b: {nodes.config.span: 9}, a: {nodes.config.span: 1}}'
says '^The last design in the list .* is b: '
scenario 'if x == 1 or math.random(4) == 1 then metric("late", 5 - x) end' \
    'vary: {nodes.config.x: [1, 2]}' 'want: lowest late'
ask 0
says '; only [0-9]+ seeds have a value'
says_not 'changed nothing'

# A violation is said first, and is not recommended, whatever the share.
scenario 'metric("late", 1); sleep("1 ms"); assert(x < 200 or math.random(2) > 1)' \
    "$range" 'want: highest' 'limits: [late <= 5]' 'share: 50%'
ask 1
head -1 printed | grep -q '^VIOLATED: ' || fail "$(cat printed)"
says ' is 190: .*, while 200 violates a check in [0-9]+ of 26 seeds\.$'

# Runs that cannot tell give no answer.
scenario 'metric("late", 1)' "$range" 'want: highest' 'limits: [laet <= 5]'
ask 2
says '^There is no answer, because no run has measured laet: .*spelling'
ask 2 --set 'question.limits=[late <= 5]' --set 'expect.criteria=[missing <= 1]'
says '^There is no answer, because .* without a verdict\.$'

# setting, message: is refused before anything runs.
refused() {
    expect 254 "$seedbed" ask s.yaml --out never --set "question.$1"
    if [ "$(wc -l <stderr)" != 1 ] || ! grep -qF -- "$2" stderr || [ -e never ]; then
        fail "$1: $(cat stderr)"
    fi
}
refused 'want=best' 'expected highest or lowest'
refused 'want=lowest no-such.metric' 'expected a metric of'
refused 'want=null' 'expected one for a range'
refused 'limits=null' 'expected a limit'
refused 'limits=[throughput > 5]' 'expected >= or <='
refused 'limits=[late<=5]' 'expected spaces'
refused 'vary=null' 'expected it or --against'
refused 'vary={nodes.cuont: [1, 2]}' 'unknown key'
refused 'vary={nodes.count: {from: 0, to: 9}}' 'nodes.count'
refused 'vary={disk.sync: {from: 1 s, to: 1 KiB}}' "a value like \`from\`"
refused 'vary={disk.sync: [1 ms, 1 ms]}' 'a value twice'
refused 'vary={disk.sync: [1 ms, 2 ms], nodes.count: [1, 2]}' 'found several keys'
refused 'each={nodes.config.x: [1, 2]}' 'sets too'
refused 'names={lat: x}' 'unknown name'
refused 'share=5%' 'question.share'
refused 'wnat=highest' 'did you mean'

requires gnuplot
enable_tools
# patterns: each is a whole text in the picture.
shows() {
    sed -n 's/<[^>]*>//g; s/^[[:space:]]*//; /./p' o/answer.svg >stdout
    for text; do
        says "^$text\$"
    done
    [ -s o/answer.png ] || fail "no PNG file"
}
scenario 'metric("late_ns", x * 1000000)' "$range" 'want: highest' 'limits: [late_ns <= 437 ms]' \
    "names: {nodes.config.x: \"\`touch pwned\` @x {y}_z\"}"
ask 0
shows 'The highest .touch pwned. @x \{y\}_z shown .*' limit '437 ms' 420
[ ! -e o/pwned ] || fail "a name was run"
scenario 'metric("wait", 100 * x + math.random(20)); metric("bad", math.random(2) == 1 and x - 1 or 0)' \
    'vary: {today: {nodes.config.x: 2}, new: {}}' 'want: lowest wait' 'limits: [bad <= 0]'
ask 0
shows today new 'change against today' '−[0-9.]+ \(−4[678] %\)' 'seeds with bad' 'limit 0' \
    'Simulated with 80 to 106 seeds .*'
ask 0 --set 'question.limits=[bad <= 0]' --set 'question.vary={a: {}, b: {nodes.config.y: 2}}'
shows 'The limit “no bad” holds in 212 of 212 runs of all values\.'
ask 2 --set 'question.want=lowest misspelt' --set question.limits=null

# Runs that continue from a shared start judge the limits, too.
requires_commands
cat >s.yaml <<'END'
duration: 1 s
nodes: {count: 1, command: sleep 100}
clients: [{config: {x: 1}, script: 'sleep("500 ms"); metric("late", config.x + math.random(2))'}]
shared_start: {until: 200 ms}
question: {vary: {clients.0.config.x: [1, 2]}, want: highest, limits: [late <= 3], seeds: 8}
END
ask 0
says ' is 1: it does so in all 8 new seeds, '
nothing_left
