#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Each sentence about the variants of a sweep is true, and none recommends one.
set -eu
. "${srcdir:-.}/tests/helpers/command.sh"
cd "$folder"
disable_tools gnuplot

# sweep folder, SQL
ask() {
    "$build/tests/sim/sweep/ask_sqlite" "$1/results.sqlite" "$2"
}

# sweep folder: puts the sentences and the grid of its page into stdout.
answer() {
    expect 0 "$seedbed" report "$1"
    sed -n '/class="answer/,/<\/section>/{s/<\/t[dh]>/|/g; s/<[^>]*>//g; s/&lt;/</g; s/&gt;/>/g; p}' \
        "$1/report.html" >stdout
}

cat >s.yaml <<'END'
duration: 1 s
nodes:
  count: 1
  config: {x: 1, y: 1}
  script: |
    local x, y = tonumber(config.x), tonumber(config.y)
    metric("late", 100 * x, {better = "less"})
    metric("done", x == 2 and 900 or 300, {better = "more"})
    metric("plain", 100 * x)
    metric("turns", y == 1 and 100 * x or 1000 - 100 * x, {better = "more"})
    sleep("500 ms")
    assert(x ~= 4, "small")
expect: {criteria: [late <= 100, done >= 500]}
END

# With x = 3, both criteria are broken. With x = 4, the run stops before its end.
for shard in 1 2; do
    expect 1 "$seedbed" sweep s.yaml --seeds 1..6 --shard $shard/2 --jobs 1 --out part$shard \
        --vary nodes.config.x=1,2,3,4
done
expect 1 "$seedbed" merge all part1 part2
answer all
says '^harm Violated, done >= 500: in 6 of 6 seeds with x = 1 or 3; unknown with x = 4; never with x = 2\.$'
says '^harm Violated, late <= 100: in 6 of 6 seeds with x = 2 or 3; unknown with x = 4; never with x = 1\.$'
says '^Violated, done >= 500 \(seeds\)\|6 of 6\|0 of 6\|6 of 6\|–\|$'
says '^cost Late: 100 with 1, 200 with 2, 300 with 3, no value with 4\. It is higher with 3 than with 1 in 6 of 6 seeds\.$'
says '^change Done: 300 with 1, 900 with 2, 300 with 3, no value with 4\. '
says '^change Plain: .* higher with 3 '
says '^ask .* seedbed ask'

# An older version has stored only the first criterion that a run broke.
ask all 'DROP TABLE unmet_criteria'
answer all
says '^harm Violated, done >= 500: in 6 of 6 seeds with x = 1; unknown with x = 3 or 4; never with x = 2\.$'

# A resumed sweep counts all seeds.
set -- s.yaml --jobs 1 --out two --vary nodes.config.x=1,2,3 --vary nodes.config.y=1,2
expect 1 "$seedbed" sweep "$@" --seeds 1..3
expect 1 "$seedbed" sweep "$@" --seeds 1..6 --resume
answer two
says '^harm Violated, done >= 500: in 6 of 6 seeds with x = 1 or 3; never with x = 2\.$'
says '^gain Turns with x = 1: 100 with 1, 900 with 2\. It is higher with 2 in 6 of 6 seeds\.$'
expect 0 cat two/summary.json
says 'turns \(both ways\)'

# Variants have different seeds, or none.
ask two 'DELETE FROM runs WHERE variant IN (2, 3) OR (variant = 5 AND seed > 2)'
answer two
says 'late <= 100: in 6 of 6 seeds with x = 2 or 3 and y = 2; in 2 of 2 seeds with x = 3 and y = 1; not run with '

# With many values, the lowest and the highest number stand for all.
expect 0 "$seedbed" sweep s.yaml --seeds 1..5 --jobs 1 --out many --set 'expect={}' \
    --vary nodes.config.x=1,2,3,5,6,7,8,9,10
answer many
says '^cost Late: between 100 with 1 and 1000 with 10\. '

# A question gets a decision; test_ask.sh has the rest.
cat >q.yaml <<'END'
duration: 1 s
nodes: {count: 1, config: {x: 1}, script: 'metric("late", tonumber(config.x))'}
question: {vary: {nodes.config.x: {from: 1, to: 9}}, want: highest, limits: [late <= 6], seeds: 8}
END
expect 0 "$seedbed" ask q.yaml
says '^The highest x shown to give late ≤ 6 is 6: '
